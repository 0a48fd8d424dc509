// The ways by which packets reach a floating address where ARP does not (`via`): one `AddressWay` each.
