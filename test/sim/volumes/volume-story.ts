import { expect } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { reportsOf } from '../checkers/recovery-checker.ts';
import { emptyImage } from '../disk-image.ts';
import { Faults } from '../faults.ts';
import { VolumeCluster } from './volume-cluster.ts';

/** A simulated cluster with volumes, and the verbs of scenarios. */
export class Volumes extends VolumeCluster {
  readonly faults: Faults = new Faults(this.simulation);

  get volume() {
    return this.volumes[0];
  }

  get problems() {
    const status = reportsOf(this.simulation).find((it) => it?.raft.role === 'leader');
    return status === undefined ? [] : problemsOf(status);
  }

  until(condition, withinMs = 30_000, everyMs = 20) {
    const isMet = this.simulation.waitFor(withinMs, condition, everyMs);
    const { failure } = this.simulation;
    const cause = failure ? `${failure.rule}: ${failure.text}` : `not ${condition}`;
    if (failure || !isMet)
      expect.fail([cause, failure ? '' : this.lack(), ...this.story.lines.slice(-30)].join('\n'));
  }

  run(ms) {
    const end = this.simulation.now + ms;
    this.until(() => this.simulation.now >= end, ms + 100, 100);
  }

  /** Switches all hosts on, and checks the data. Returns the hosts: the primary of the first volume, its secondary, and the others. */
  whole(withinMs = 60_000) {
    this.simulation.powerOnAll();
    this.until(() => this.lack() === undefined, withinMs, 250);
    this.run(500);
    this.checkData();
    const { holder, nodes = [] } = this.volume ?? {};
    const rank = ({ id }) => (id === holder ? 0 : nodes.includes(id) ? 1 : 2);
    return this.ports.toSorted((a, b) => rank(a) - rank(b));
  }

  /** Waits until the service runs on this host, and its writes succeed. */
  writesOn(port, service = 'db', withinMs = 30_000) {
    const count = () => port.writers.find(this.site.uses.get(service)).records()?.size ?? 0;
    this.until(() => this.ownerOf(service) === port, withinMs);
    const before = count();
    this.until(() => count() > before + 3, withinMs);
  }

  /** The process of a service. */
  process(service = 'db') {
    const { index } = this.ownerOf(service) ?? expect.fail(`${service} does not run`);
    return this.simulation.world.kernel(index).things.get(instanceId(service));
  }

  /** How often a service has started. */
  starts(service = 'db') {
    return this.said(`+ ${service} (start)`);
  }

  /** How many lines of the story have this text. */
  said(text) {
    return this.story.lines.filter((line) => line.includes(text)).length;
  }

  /** Changes settings of the group. */
  change(settings) {
    this.configure({ site: { ...this.file.site, ...settings } });
  }

  /** The host fails, and its node is removed. */
  remove(port) {
    this.off(port);
    this.run(8000);
    this.send('remove-node', { node: port.id });
    this.until(() => !this.ports.includes(port));
    this.configure({});
  }

  /** Removes the state of holdfast from a host that is off. */
  forgetLog(port) {
    const host = this.hostOf(port);
    host.disk.image = emptyImage();
    return host;
  }

  /** Empties all disks of a host that is off. */
  reinstall(port) {
    for (const files of [port.copies, port.directories]) files.clear();
    return this.forgetLog(port);
  }

  copyOn(port) {
    return port.copies.get(this.volume.id);
  }

  /** Returns the repair. */
  breakDisk(port) {
    const backing = Object.assign(this.copyOn(port).backing, { isBroken: true, hasFailed: true });
    return () => Object.assign(backing, { isBroken: false });
  }

  off(...ports) {
    for (const port of ports) this.hostOf(port).powerOff();
  }

  on(...ports) {
    for (const port of ports) this.hostOf(port).powerOn();
  }
}

export function started(file = {}, shape = {}) {
  const site = new Volumes({ file, ...shape });
  return [site, ...site.whole()];
}
