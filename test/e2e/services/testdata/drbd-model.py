#!/usr/bin/python3 -S
"""Answers as drbdadm and drbdsetup do for the resource r0 of DRBD 9 on two hosts, without the kernel module.

`kernel PEER` is the daemon: it exchanges its state with the peer over UDP, and calls the handlers by way of the real drbdadm.
It replicates nothing. A generation counts how often a host has continued alone, so the lower one has old data.
"""
import os
import socket
import sys
import time

HOME = '/var/lib/drbd-model'
SOCKET = '/run/drbd-model.sock'
REAL = f'{HOME}/real-drbdadm'
PORT = 7789
SILENCE_S = 5
os.environ['DRBD_DRIVER_VERSION_OVERRIDE'] = '9.2.0'


class Kernel:
    def __init__(self, peer):
        self.peer = peer
        self.is_up = False
        self.role = 'Secondary'
        self.disk = 'Consistent'
        self.heard = None  # The role and generation of the peer, while connected.
        self.heard_at = 0
        self.peer_disk = 'DUnknown'
        with open(f'{HOME}/generation') as file:
            self.generation = int(file.read())

    def set_generation(self, generation):
        self.generation = generation
        with open(f'{HOME}/generation.new', 'w') as file:
            file.write(str(generation))
        os.rename(f'{HOME}/generation.new', f'{HOME}/generation')

    def handler(self, name):
        import subprocess
        print(f'{name} called', flush=True)
        env = {'HOME': '/', 'PATH': '/sbin:/usr/sbin:/bin:/usr/bin', 'DRBD_DRIVER_VERSION_OVERRIDE': '9.2.0'}
        code = subprocess.run([REAL, name, 'r0'], env=env, stderr=subprocess.DEVNULL).returncode
        print(f'{name} {code}', flush=True)
        return code

    def fence(self):
        code = self.handler('fence-peer')
        if code == 6:
            self.disk = 'Outdated'
        if code == 4 and self.heard is None:
            self.peer_disk = 'Outdated'
            self.set_generation(self.generation + 1)
        return code == 4

    def hear(self, role, generation):
        self.heard, self.heard_at = (role, generation), time.monotonic()
        if generation > self.generation:
            self.set_generation(generation)
        self.disk = 'UpToDate'
        was_behind = self.peer_disk in ('Outdated', 'Inconsistent')
        self.peer_disk = 'UpToDate' if generation == self.generation else 'Inconsistent'
        if was_behind and self.peer_disk == 'UpToDate':
            background(self.handler, 'unfence-peer')

    def replicate(self):
        link = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        link.bind(('', PORT))
        link.setblocking(False)
        while True:
            time.sleep(0.2)
            try:
                if self.is_up:
                    link.sendto(f'{self.role} {self.generation}'.encode(), (f'{self.peer}-net1', PORT))
                while True:
                    role, generation = link.recv(100).decode().split()
                    if self.is_up:
                        self.hear(role, int(generation))
            except OSError:
                pass  # Nothing more has arrived, or the link is cut.
            if self.heard is not None and time.monotonic() - self.heard_at > SILENCE_S:
                self.heard, self.peer_disk = None, 'DUnknown'
                if self.role == 'Primary':
                    background(self.fence)

    def events(self):
        if not self.is_up:
            return 'exists -\n'
        peer = f'name:r0 peer-node-id:1 conn-name:{self.peer}'
        state, role, flow = ('Connected', self.heard[0], 'Established') if self.heard else ('Connecting', 'Unknown', 'Off')
        return (
            f'exists resource name:r0 role:{self.role} suspended:no\n'
            f'exists connection {peer} connection:{state} role:{role}\n'
            f'exists device name:r0 volume:0 minor:0 disk:{self.disk} client:no quorum:yes\n'
            f'exists peer-device {peer} volume:0 replication:{flow} peer-disk:{self.peer_disk} peer-client:no\n'
            'exists -\n'
        )

    def promote(self):
        if self.heard is not None and self.heard[0] == 'Primary':
            return 11
        if self.heard is None and self.peer_disk != 'Outdated' and not self.fence():
            return 17
        self.role = 'Primary'
        print(f'primary with generation {self.generation}', flush=True)
        return 0

    def answer(self, client):
        command = client.recv(100).decode()
        code, text = 0, ''
        if command in ('events2', 'status'):
            text = self.events()
        elif command == 'new-minor':
            code = os.system('cp -a /var/lib/shared-disk /dev/drbd0')
        elif command == 'adjust':
            self.is_up = True
        elif command == 'wait-connect-resource':
            ends_at = time.monotonic() + 5
            while self.heard is None and time.monotonic() < ends_at:
                time.sleep(0.1)
        elif command == 'primary':
            code = self.promote()
        elif command == 'secondary':
            with open('/proc/self/mounts') as mounts:
                code = 11 if '/dev/drbd0 ' in mounts.read() else 0
            self.role = self.role if code else 'Secondary'
        elif command == 'down':
            self.is_up, self.disk, self.heard, self.peer_disk = False, 'Consistent', None, 'DUnknown'
            os.system('rm -f /dev/drbd0')
        elif command not in ('check-resize', 'new-resource'):
            code = 20
        client.sendall(f'{code}\n{text}'.encode())
        client.close()

    def serve(self):
        background(self.replicate)
        server = socket.socket(socket.AF_UNIX)
        server.bind(f'{SOCKET}.new')
        server.listen()
        os.rename(f'{SOCKET}.new', SOCKET)
        while True:
            background(self.answer, server.accept()[0])


def background(work, *args):
    import threading
    threading.Thread(target=work, args=args, daemon=True).start()


def main(args):
    if args[0] == 'kernel':
        return Kernel(args[1]).serve()
    if args[0] == '--version':
        print('DRBD_KERNEL_VERSION_CODE=0x090200\nDRBDADM_VERSION_CODE=0x091600')
        return 0
    command = next(word for word in args if word[0] not in '-/')
    if command in ('dump', 'sh-dev', 'fence-peer', 'unfence-peer') or (command == 'status' and sys.argv[0].endswith('adm')):
        os.execv(REAL, [REAL, *args])
    while not os.path.exists(SOCKET):
        time.sleep(0.1)
    kernel = socket.socket(socket.AF_UNIX)
    kernel.connect(SOCKET)
    kernel.sendall(command.encode())
    code, text = kernel.makefile().read().split('\n', 1)
    print(text, end='')
    return int(code)


sys.exit(main(sys.argv[1:]))
