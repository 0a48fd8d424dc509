import { type CertificateAndKey, fingerprint, generationOf } from './authority.ts';
import { authorityCertificate, authorityMark, loadAuthority } from './node-credentials.ts';
import { CredentialError } from './secure-files.ts';

/** The CA as the disk of this node has it. */
export interface HeldAuthority {
  /** SHA-256 of its certificate; empty if that cannot be read. */
  readonly fingerprint: string;
  readonly generation: number;
  /** Undefined: this node has no key that it can use. */
  readonly signer: CertificateAndKey | undefined;
  /** Why a file that exists cannot be used. */
  readonly error: CredentialError | undefined;
}

/** Reads the files of the CA again when they have changed: an administrator may restore or delete the key at any time. */
export class OwnAuthority {
  readonly #directory: string;
  #known: { readonly mark: string; readonly held: HeldAuthority } | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  get held(): HeldAuthority {
    const mark = authorityMark(this.#directory);
    if (this.#known?.mark !== mark || this.#known.held.error !== undefined) {
      this.#known = { mark, held: this.#read() };
    }
    return this.#known.held;
  }

  #read(): HeldAuthority {
    let held: HeldAuthority = {
      fingerprint: '',
      generation: 0,
      signer: undefined,
      error: undefined,
    };
    try {
      const certificatePem = authorityCertificate(this.#directory);
      held = {
        ...held,
        fingerprint: fingerprint(certificatePem),
        generation: generationOf(certificatePem),
      };
      return { ...held, signer: loadAuthority(this.#directory) };
    } catch (error) {
      if (!(error instanceof CredentialError)) throw error;
      return error.kind === 'missing' && held.fingerprint !== '' ? held : { ...held, error };
    }
  }
}
