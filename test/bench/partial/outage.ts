import { floatingIp } from '../../e2e/cluster.ts';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { gapMs, mark } from '../power-off-gap.ts';
import type { Service } from './catalogue.ts';
import { certificates } from './web-site.ts';

/** An outage that lasts this long counts as not repaired, and is reported with this time. */
export const watchedMs = 10_000;
/** A reload of nginx takes effect within this time. */
const effectMs = 3000;

/** How long a client outside gets no answer from the floating address when `harm` is done. */
export function outageMs(
  lab: Lab,
  service: Service,
  active: Host,
  harm: () => Promise<void>,
): Promise<number> {
  return service === 'https' ? byCurl(lab, active, harm) : byObserver(lab, harm);
}

async function byObserver(lab: Lab, harm: () => Promise<void>): Promise<number> {
  let onSilence = (): void => {};
  const observer = await lab.observe({
    address: floatingIp,
    intervalMs: 20,
    onEvent: ({ kind }) => kind === 'silent' && onSilence(),
  });
  try {
    await observer.waitForAnswer();
    await observer.mark(mark);
    const silence = Promise.withResolvers<boolean>();
    onSilence = () => silence.resolve(true);
    await harm();
    setTimeout(() => silence.resolve(false), effectMs);
    if (!(await silence.promise)) throw new Error('clients did not notice the fault');
    const answer = await observer.waitForAnswer({ timeoutMs: watchedMs }).catch(() => undefined);
    return answer === undefined ? watchedMs : Math.min(watchedMs, gapMs(await observer.stop()));
  } finally {
    await observer.stop();
  }
}

/** The observer knows no TLS. A refused certificate ends each request immediately, so a loop is exact enough. */
async function byCurl(lab: Lab, active: Host, harm: () => Promise<void>): Promise<number> {
  const authority = active.diskPath(`${certificates}/ca.pem`);
  const request = ['curl', '-fs', '-m', '1', '--cacert', authority, `https://${floatingIp}/`];
  const lasts = async (isAnswered: boolean, mostMs: number): Promise<number> => {
    const beganMs = performance.now();
    while (performance.now() - beganMs < mostMs) {
      const { exitCode } = await lab.execOutside(request);
      if ((exitCode === 0) !== isAnswered) return Math.round(performance.now() - beganMs);
    }
    return mostMs;
  };
  if ((await lasts(false, effectMs)) === effectMs) throw new Error('no answer before the fault');
  await harm();
  if ((await lasts(true, effectMs)) === effectMs)
    throw new Error('clients did not notice the fault');
  return await lasts(false, watchedMs);
}
