/** The pattern has no characters with a meaning for a shell, for a header, or as an option of sendmail. */
const addressPattern = /^[A-Za-z0-9_][A-Za-z0-9._%+=-]*(?:@[A-Za-z0-9.-]+)?$/;

export function isMailAddress(text: string): boolean {
  return addressPattern.test(text);
}
