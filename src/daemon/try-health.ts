import { apiError } from '../api/api-error.ts';
import type { ApiRequest, ApiResponse } from '../api/requests.ts';
import { questionOf } from '../model/health/health-checks.ts';
import { isIpAddress, readHealthForm } from '../model/health/health-form.ts';
import { ask } from '../runtime/checks/ask.ts';

/** Asks once as a check of these settings would, so that a command can name a wrong one before it is configured. */
export async function tryHealth(
  request: Extract<ApiRequest, { readonly kind: 'check-health' }>,
): Promise<ApiResponse> {
  const { check, address, timeoutMs } = request;
  const form = readHealthForm(check);
  if (form.kind === 'wrong') return apiError('bad-request', `check ${form.message}`, form.hint);
  if (!isIpAddress(address)) return apiError('bad-request', 'address must be an IP address');
  if (form.kind === 'off') return { kind: 'agent-check', doubts: [] };
  const finding = await ask(questionOf({ form, timeoutMs, written: request }, address));
  const isDoubt =
    finding.kind === 'failed' || (finding.kind === 'unasked' && finding.cause === 'unusable');
  return { kind: 'agent-check', doubts: isDoubt ? [finding.text] : [] };
}
