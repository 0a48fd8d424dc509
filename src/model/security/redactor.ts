import { isSecretName, SECRET_MASK as MASK } from './mask-secrets.ts';

/** Shorter secrets are masked only as whole words: otherwise every `a` of a report would be masked. */
const ALONE_BELOW_CHARS = 4;
/** A shorter line of a secret with several lines is no secret by itself. */
const LINE_CHARS_MIN = 8;

/** A value in quotes, also in those of a text inside JSON, or one word. */
const value = String.raw`(\\"(?:[^"\\\n]|\\[^"])*\\"|"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|(?:[^\s,;&|"'\\]|\\[^"n\s])+)`;
const secretWord =
  '(?:passw(?:or)?d|passphrase|secret|token|credentials?|api[_-]?key|private[_-]?key|_pwd|[_-]pass\\b)';

/** The usual ways to pass a secret: what stands before it, and the secret. */
const forms: readonly RegExp[] = [
  // `--password=x`, `TOKEN: x`, `"api_key": "x"`
  String.raw`((?<![\w-])[\w-]{0,60}?${secretWord}[\w-]{0,60}["']?\s*[=:]\s*)`,
  String.raw`(Authorization\\?["']?\s*:\s*\\?["']?(?:Bearer|Basic|Token|Digest) +)`,
  String.raw`(\bBearer +)(?=[\w.~+/-]*[\d_.-]\w)`,
].map((head) => new RegExp(head + value, 'gi'));

/** The short flags of well-known programs, in which case matters. */
const shortFlags: readonly RegExp[] = [
  String.raw`((?<![\w-])(?:-[uU]|--user|--proxy-user)[ =]\\?["']?[\w.@-]+:)(?!\d+\b)`,
  String.raw`(\b(?:mysql|mariadb)\w*(?:-\w+)? [^\n;|&]{0,200}?(?<![\w-])-p)`,
  String.raw`(\bsshpass +-p *|\b(?:redis-cli [^\n;|&]{0,200}?(?<![\w-])-a|ipmitool [^\n;|&]{0,200}?(?<![\w-])-P) +)`,
].map((head) => new RegExp(head + value, 'g'));

/** `--password x` and `PASS=x`: these count only if the name is that of a secret parameter. */
const parameter = new RegExp(
  String.raw`(?<![\w-])(--?[A-Za-z][\w-]{0,60}(?: +|","|', ')(?!-)|-{0,2}[A-Za-z][\w-]{0,60}=)(?=${value})`,
  'g',
);
const inUrl = /(\b[a-z][a-z0-9+.-]{0,30}:\/\/[^\s/:@]*:)[^\s/@]+@/gi;
const keyBlock = /-----BEGIN ([A-Z ]*PRIVATE KEY)-----[\s\S]*?(?:-----END \1-----|$)/g;

/** Takes secrets out of texts: by their values, in all the ways in which these are written, and by what names them. */
export class Redactor {
  /** The long forms by their first characters. One pattern for thousands of them would be too slow. */
  readonly #long: ReadonlyMap<string, readonly string[]>;
  readonly #short: RegExp | undefined;

  constructor(secrets: readonly string[]) {
    const texts = secrets.filter((secret) => secret.trim() !== '').flatMap(withLines);
    // The longest first: one secret may begin with another.
    const sorted = [...new Set(texts.flatMap(formsOf))].toSorted((a, b) => b.length - a.length);
    const long = sorted.filter((form) => form.length >= ALONE_BELOW_CHARS);
    const short = sorted.slice(long.length).map(patternOf);
    this.#long = Map.groupBy(long, (form) => form.slice(0, ALONE_BELOW_CHARS));
    this.#short = short.length === 0 ? undefined : new RegExp(short.join('|'), 'g');
  }

  redact(text: string): string {
    return withoutSecrets(this.withoutValues(text));
  }

  /** Masks only the known values, so that the rest of a program's output stays as it is. */
  withoutValues(text: string): string {
    let shown = '';
    let from = 0;
    for (let at = 0; this.#long.size > 0 && at < text.length; at += 1) {
      const begun = this.#long.get(text.slice(at, at + ALONE_BELOW_CHARS));
      const form = begun?.find((item) => text.startsWith(item, at));
      if (form === undefined) continue;
      // Secrets that overlap get one mask.
      if (at >= from) shown += `${text.slice(from, at)}${MASK}`;
      from = Math.max(from, at + form.length);
    }
    const rest = shown + text.slice(from);
    return this.#short === undefined ? rest : rest.replace(this.#short, MASK);
  }
}

/** Messages often have one line of a key, or of an agent's output. */
function withLines(secret: string): readonly string[] {
  const lines = secret.split(/\r?\n/).filter((line) => line.trim().length >= LINE_CHARS_MIN);
  return [secret, ...lines];
}

/** A text without the secrets that can be recognised by what stands before them, as on command lines. */
export function withoutSecrets(text: string): string {
  const plain = text.replace(keyBlock, MASK).replace(inUrl, `$1${MASK}@`);
  return withoutParameters(
    [...forms, ...shortFlags].reduce((rest, form) => rest.replace(form, masked), plain),
  );
}

function masked(whole: string, head: string, secret: string): string {
  if (isHarmless(secret)) return whole;
  return `${head}${/["']\s*:\s*$/.test(head) ? JSON.stringify(MASK) : MASK}`;
}

/** The value of another parameter may contain a secret one, so the search continues inside it. */
function withoutParameters(text: string): string {
  let shown = '';
  let from = 0;
  for (const { index, 1: head = '', 2: secret = '' } of text.matchAll(parameter)) {
    const name = /[A-Za-z][\w-]*/.exec(head)?.[0] ?? '';
    if (index < from || !isSecretName(name) || isHarmless(secret)) continue;
    shown += `${text.slice(from, index)}${head}${MASK}`;
    from = index + head.length + secret.length;
  }
  return shown + text.slice(from);
}

/** A secret as it is, and as it stands in JSON, YAML, a URL, a shell, a header or a dump. */
function formsOf(secret: string): readonly string[] {
  const bytes = [...new TextEncoder().encode(secret)];
  const base64 = btoa(bytes.map((byte) => String.fromCharCode(byte)).join('')).replace(/=+$/, '');
  const hex = bytes.map((byte) => byte.toString(16).padStart(2, '0')).join('');
  return [
    secret,
    JSON.stringify(secret).slice(1, -1),
    JSON.stringify(JSON.stringify(secret).slice(1, -1)).slice(1, -1),
    secret.replaceAll("'", "''"),
    secret.replaceAll("'", "'\\''"),
    secret.replaceAll("'", `'"'"'`),
    encodeURIComponent(secret.toWellFormed()),
    ...(secret.length < ALONE_BELOW_CHARS ? [] : [base64, hex]),
  ];
}

function patternOf(form: string): string {
  const exact = form.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  return `(?<![\\w.-])${exact}(?![\\w.-])`;
}

/** Values that show that there is a secret and not which, such as a file that holds it. */
function isHarmless(value: string): boolean {
  return (
    value.startsWith(MASK) || /^["']?(?:\/[\w./-]*|true|false|yes|no|null|\{|\[)["']?$/.test(value)
  );
}
