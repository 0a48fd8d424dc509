export const requiredKeys: Readonly<
  Record<'template' | 'group' | 'clone' | 'bundle' | 'ticket' | 'only', readonly string[]>
> = {
  template: ['agent'],
  group: ['members'],
  clone: ['of'],
  bundle: ['image'],
  only: ['resource'],
  ticket: ['name', 'resource'],
};
