/** How to start the node that a command has just made. npm installs no unit. */
export function startAdvice(): string {
  return import.meta.dirname.includes('/node_modules/')
    ? 'holdfast agent (for a trial: a server needs the package, which has the unit)'
    : 'systemctl enable --now holdfast';
}
