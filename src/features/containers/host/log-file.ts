import { join } from 'node:path';
import { readText } from '../../../runtime/gate/proc.ts';

export interface ContainerLine {
  readonly atMs: number;
  readonly isError: boolean;
  readonly text: string;
}

/** The file with the output of a container on a host without a journal. It outlives the container. */
export function containerLogPath(runDirectory: string, instance: string): string {
  return join(runDirectory, 'output', `${instance}.container-log`);
}

/** Reads the format `k8s-file` of conmon: time, stream, whether the line is complete, text. */
export function readContainerLog(path: string): readonly ContainerLine[] {
  return (readText(path) ?? '').split('\n').flatMap((line) => {
    const [, time = '', stream, text = ''] = /^(\S+) (stdout|stderr) [FP] (.*)$/s.exec(line) ?? [];
    const atMs = Date.parse(time);
    return Number.isNaN(atMs) ? [] : [{ atMs, isError: stream === 'stderr', text }];
  });
}
