const leadBytes = 96;
const entryBytes = 16;
const tags = { name: 1000, version: 1001, release: 1002, architecture: 1022 } as const;

export type RpmHeader = Readonly<Record<keyof typeof tags, string>>;

/**
 * Reads an rpm without rpm(8): a lead, a header with signatures that is padded to 8 bytes, and the header of the package.
 * A header is an index of tags, followed by their values. Undefined for another or a truncated file.
 */
export function rpmHeader(bytes: Buffer): RpmHeader | undefined {
  if (bytes.length < leadBytes || bytes.readUInt32BE(0) !== 0xedabeedb) return undefined;
  const valuesAt = (header: number): number =>
    header + entryBytes * (1 + bytes.readUInt32BE(header + 8));
  try {
    const signaturesEnd = valuesAt(leadBytes) + bytes.readUInt32BE(leadBytes + 12);
    const header = 8 * Math.ceil(signaturesEnd / 8);
    const values = valuesAt(header);
    const text = (tag: number): string => {
      for (let entry = header + entryBytes; entry < values; entry += entryBytes) {
        if (bytes.readUInt32BE(entry) !== tag) continue;
        const at = values + bytes.readUInt32BE(entry + 8);
        return bytes.toString('utf8', at, bytes.indexOf(0, at));
      }
      return '';
    };
    return {
      name: text(tags.name),
      version: text(tags.version),
      release: text(tags.release),
      architecture: text(tags.architecture),
    };
  } catch {
    return undefined; // An offset lies behind the end.
  }
}
