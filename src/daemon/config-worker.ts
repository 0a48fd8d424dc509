import { parentPort, workerData } from 'node:worker_threads';
import { readSource } from '../model/config-file/read-for-cluster.ts';
import type { ConfigReading } from './read-config-text.ts';

const { text, present } = workerData as ConfigReading;
parentPort?.postMessage(readSource(text, present));
