import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import type { Survival } from '../../model/quorum/survival.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { diagnose, examine } from '../doctor/examine.ts';
import { examinedSurvival } from '../doctor/failover.ts';
import type { Examination, Finding } from '../doctor/finding.ts';
import { doctorLines } from '../screen/doctor-lines.ts';

interface DoctorResult {
  readonly findings: readonly Finding[];
  readonly hosts: Examination['hosts'];
  readonly missing: Examination['missing'];
  /** The failures that the cluster survives; absent while it has problems. */
  readonly survival?: Survival;
}

export default class Doctor extends ClusterCommand {
  static override summary = 'Check the hosts for problems that would break a failover.';
  static override description =
    'Every node checks its host: time, names, ports, MTU, versions, disks, settings. Each problem comes with a fix. Exit code 0: none, or notes; 1: warnings; 2: faults.';
  static override examples: string[] = ['doctor', 'doctor alpha', 'doctor --json'];
  static override args: ArgInput<{ node: string | undefined }> = {
    node: string({ description: 'only this node' }),
  };

  async run(): Promise<DoctorResult> {
    const { args } = await this.parse(Doctor);
    const examination = await examine(this.client, args.node);
    const findings = diagnose(examination);
    this.log(doctorLines(examination, findings, this.screen).join('\n'));
    process.exitCode = exitCodeFor(findings);
    const { hosts, missing } = examination;
    const survival = examinedSurvival(examination, findings);
    // `mend` is the name of `fix` in the first release.
    const items = findings.map((item) => ({ ...item, mend: item.fix }));
    return { findings: items, hosts, missing, ...(survival === undefined ? {} : { survival }) };
  }
}

function exitCodeFor(findings: readonly Finding[]): 0 | 1 | 2 {
  if (findings.some(({ severity }) => severity === 'fault')) return 2;
  return findings.some(({ severity }) => severity === 'warning') ? 1 : 0;
}
