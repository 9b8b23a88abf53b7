"""link.py delay|syn|loss: carries packets between the new devices 'near' and 'far', in 20 ms each way.

'syn' also drops the first SYN of each connection. 'loss' drops the first full packet of each response, so the others overtake it.
"""
import collections
import fcntl
import os
import select
import struct
import sys
import time

TUNSETIFF, TUN_WITHOUT_HEADER = 0x400454CA, 0x1001
DELAY, FULL_PACKET, TCP, SYN = 0.02, 1500, 6, 0x02

trouble = sys.argv[1]
connections = set()
is_asked = False


def create(name):
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", name, TUN_WITHOUT_HEADER))
    return device


def is_dropped(packet, is_of_client):
    global is_asked
    if packet[0] != 0x45 or packet[9] != TCP:
        return True
    if trouble == "syn" and packet[33] == SYN and packet[20:28] not in connections:
        connections.add(packet[20:28])
        return True
    if is_of_client and len(packet) > 100:
        is_asked = True
    elif trouble == "loss" and is_asked and len(packet) == FULL_PACKET:
        is_asked = False
        return True
    return False


near, far = create(b"near"), create(b"far")
under_way = collections.deque()
print("ready", flush=True)
while True:
    wait = max(0, under_way[0][0] - time.monotonic()) if under_way else None
    for source in select.select([near, far], [], [], wait)[0]:
        packet = os.read(source, 65536)
        if not is_dropped(packet, source == near):
            under_way.append((time.monotonic() + DELAY, far if source == near else near, packet))
    while under_way and under_way[0][0] <= time.monotonic():
        os.write(*under_way.popleft()[1:])
