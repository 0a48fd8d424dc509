/** @param range one port, or `80:90` as ufw writes it, or `80-90` as firewalld does */
export function isInRange(port: number, range: string): boolean {
  const [first = 0, last = first] = range.split(/[:-]/).map(Number);
  // The name of a service may mean this port.
  return Number.isNaN(first + last) || (first <= port && port <= last);
}
