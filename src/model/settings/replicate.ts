/** The settings in `replicate:`. */
export const replicateSettings = {
  paths: {
    type: 'list',
    required: true,
    minLength: 1,
    maxLength: 20,
    means: 'absolute paths of the directories',
  },
  size: {
    amount: ['size'],
    otherwise: 'twice the present data, at least `2GB`; all of a device',
    means: 'size of the volume. A larger value grows it while it is in use',
  },
  storage: {
    type: 'text',
    maxLength: 200,
    otherwise: 'a file in `/var/lib/holdfast-volumes`',
    means:
      'where both nodes keep the volume: an empty device such as `/dev/sdb`, a volume group of LVM such as `vg0`, or a directory for the file',
  },
  nodes: {
    type: 'list',
    otherwise: 'the node of the service, and one more',
    means: 'the two nodes with a copy',
  },
} as const;
