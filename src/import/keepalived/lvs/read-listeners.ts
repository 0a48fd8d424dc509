import { readAddressList } from '../../../model/network/address-list.ts';
import {
  type AddressPort,
  addressText,
  readAddressPort,
} from '../../../model/network/address-port.ts';
import type { Statement } from '../parse.ts';
import type { Remarks } from '../remarks.ts';

const noPort =
  'a farm listens at addresses with a port, and knows no firewall marks and no networks. Its clients get no answer';

/**
 * The addresses with their ports at which a `virtual_server` takes clients, also those of its `virtual_server_group`.
 * @param groups the groups of the file
 */
export function readListeners(
  server: Statement,
  groups: readonly Statement[],
  remarks: Remarks,
): readonly AddressPort[] {
  const [first = '', ...values] = server.values;
  const group = groups.find((it) => first === 'group' && it.values[0] === values[0]);
  const entries = group?.block ?? [{ ...server, name: first, values }];
  remarks.use(entries);
  return entries.flatMap(({ name, values: [port = ''], at }) => {
    const hosts = name.includes('/') ? [] : readAddressList(name);
    const found = (typeof hosts === 'string' ? [] : hosts).flatMap(
      (address) => readAddressPort(addressText({ address, port: Number(port) })) ?? [],
    );
    const what = `${name === 'fwmark' ? '' : 'virtual_server '}${name} ${port}`.trim();
    if (found.length === 0) remarks.decide([], at, `${what}: ${noPort}`, 'left-out');
    return found;
  });
}
