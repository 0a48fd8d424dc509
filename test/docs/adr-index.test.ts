import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { expectTables } from './expect-tables.ts';

const subjects: Readonly<Record<string, readonly number[]>> = {
  'Leases, heartbeats and pauses': [
    3, 4, 7, 8, 11, 13, 16, 24, 33, 78, 79, 108, 132, 134, 135, 136, 156, 157, 158,
  ],
  'The log and the votes': [2, 12, 22, 31, 32, 61, 74, 83, 84, 96, 97, 143, 151, 165],
  'Nodes that are behind': [104, 105, 106],
  'Two nodes and witnesses': [23, 53, 54, 56, 76, 130, 144],
  'Fencing and watchdogs': [75, 90, 113, 116],
  'Placement and recovery': [1, 17, 18, 25, 66, 92, 131, 138, 139, 146, 149, 152],
  'Health checks': [109, 110, 140, 142, 168],
  'Floating addresses': [5, 6, 35, 45, 52, 77, 111, 115, 128, 129, 147, 150, 160],
  'Processes, units and containers': [19, 40, 41, 71, 94, 112, 118, 119, 120],
  'Databases and DRBD': [63, 93, 95, 161, 166, 167],
  'Configuration and rolling updates': [15, 28, 60, 121, 122, 123, 137, 141, 169],
  'Maintenance and upgrades': [21, 30, 87, 88, 100, 103, 125, 148, 159],
  'Screens, history and alerts': [14, 26, 29, 34, 67, 68, 89, 107],
  Security: [9, 10, 20, 27, 65, 69, 70, 99, 102, 145],
  'Coordination, services and tasks': [57, 58, 59, 62, 64, 80, 81, 124, 175],
  'Several clusters': [82, 85, 86, 98],
  'Pacemaker and keepalived': [36, 91, 126, 127],
  'Structure of the code, and tests': [50, 72, 114, 117, 133, 162, 163, 164],
};

const folder = new URL('../../docs/dev/adr/', import.meta.url);
const files = readdirSync(folder)
  .filter((file) => /^\d/.test(file))
  .toSorted();

function numberOf(file: string): number {
  return Number.parseInt(file, 10);
}

function row(file: string): string {
  const text = readFileSync(new URL(file, folder), 'utf8');
  const title = new RegExp(`^# ${numberOf(file)}\\. (.+)`).exec(text)?.[1];
  expect(title, `the title of ${file}`).toBeDefined();
  const successor = /^Status: replaced by \[ADR (\d+)/m.exec(text)?.[1];
  const mark = successor === undefined ? '' : ` (replaced by ${successor})`;
  return `| [${numberOf(file)}](${file}) | ${title}${mark} |`;
}

test('each decision record has a number of its own, and one subject', () => {
  const listed = Object.values(subjects).flat();
  expect(listed.toSorted((a, b) => a - b)).toEqual(files.map(numberOf));
  expect(new Set(listed).size).toBe(listed.length);
});

test('the index lists the decision records by subject', () => {
  const lines = Object.entries(subjects).flatMap(([subject, numbers]) => [
    ...['', `## ${subject}`, '', '| | |', '|---|---|'],
    ...files.filter((file) => numbers.includes(numberOf(file))).map(row),
  ]);
  expectTables('dev/adr/README.md', [['records', lines.slice(1)]]);
});
