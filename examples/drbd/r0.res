# /etc/drbd.d/r0.res, the same on alpha and bravo. The names after "on" are those of uname -n.
resource r0 {
  device /dev/drbd0;
  disk /dev/vg0/database;
  meta-disk internal;

  protocol C;

  # A primary that loses its peer freezes its writes until the handler has answered.
  # This is for DRBD 8.4, which the kernel of Debian has. For DRBD 9, write "net" in place of "disk".
  disk { fencing resource-and-stonith; }

  handlers {
    fence-peer "/usr/lib/holdfast/drbd-fence-peer";
    unfence-peer "/usr/lib/holdfast/drbd-unfence-peer";
  }

  on alpha { address 198.51.100.1:7789; }
  on bravo { address 198.51.100.2:7789; }
}
