/** The full name of a systemd unit: `nginx` is `nginx.service`. */
export function unitName(name: string): string {
  return /\.(service|socket|mount|timer|target|path|swap|scope|device|automount|slice)$/.test(name)
    ? name
    : `${name}.service`;
}
