/**
 * The roles of users, and of programs that register services. Each one includes the permissions of those before it.
 * `configure` and `admin` can run anything as root on every node, because they can create resources.
 */
export const accessRoles = ['view', 'register', 'operate', 'configure', 'admin'] as const;

export type AccessRole = (typeof accessRoles)[number];

/** Whether a role has all rights of another. */
export function includesRole(role: AccessRole, needed: AccessRole): boolean {
  return accessRoles.indexOf(role) >= accessRoles.indexOf(needed);
}

/** The Unix group whose members have the role. */
export function groupOf(role: AccessRole): string {
  return role === 'admin' ? 'holdfast' : `holdfast-${role}`;
}

/** The role that a socket gives; undefined: its name does not say. */
export function roleOfSocket(path: string): AccessRole | undefined {
  return accessRoles.find((role) => path.split('/').at(-1) === socketNameOf(role));
}

export function socketNameOf(role: AccessRole): string {
  return role === 'admin' ? 'agent.sock' : `${role}.sock`;
}
