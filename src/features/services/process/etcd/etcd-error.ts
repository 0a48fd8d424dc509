/** The codes of gRPC that are used here, each with the status that etcd gives it in HTTP. */
const codes = {
  invalid: [3, 400],
  missing: [5, 404],
  denied: [7, 403],
  exhausted: [8, 429],
  precondition: [9, 412],
  range: [11, 400],
  unimplemented: [12, 501],
  internal: [13, 500],
  unavailable: [14, 503],
  unauthenticated: [16, 401],
} as const;

/** A refusal. Clients recognize those that begin with `etcdserver:` by their exact text. */
export class EtcdError extends Error {
  override readonly name = 'EtcdError';
  readonly status: number;
  readonly #code: number;

  constructor(kind: keyof typeof codes, message: string) {
    super(message);
    [this.#code, this.status] = codes[kind];
  }

  get body(): object {
    return { error: this.message, message: this.message, code: this.#code };
  }
}

export function leaseNotFound(): EtcdError {
  return new EtcdError('missing', 'etcdserver: requested lease not found');
}
