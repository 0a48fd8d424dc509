/**
 * The subject of a certificate as ACLs of the scheme `x509` have it (RFC 2253): the last part first, with commas. `lines`
 * is how Node gives it: one part per line in the order of the certificate, with special characters escaped already.
 */
export function subjectName(lines: string): string {
  // A part of several attributes has a plus between them; one in a value is escaped.
  return lines.replaceAll(' + ', '+').split('\n').toReversed().join(',');
}
