/** Synchronizes the clock of a host. The first command fails where no NTP service is installed; the package starts one. */
export const SYNCHRONIZE_CLOCK = 'timedatectl set-ntp true || apt install systemd-timesyncd';
