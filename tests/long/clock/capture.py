"""capture.py FILE PORT: prints the HTTP/1.1 requests of a capture as JSON, each with when it began, and its milliseconds.

A request begins with its first packet or, as the first of its connection, with the first SYN. It ends with the last packet that has
new bytes of the server, before the next request. With TLS, a request is a record of data that is too long for a handshake's end.
"""
import json
import struct
import sys

ETHERNET, SYN, LONGEST_ALERT, LONGEST_FINISHED = 1, 0x02, 24, 80
CHANGE_CIPHER, HANDSHAKE, DATA = 0x14, 0x16, 0x17


def read_packets(path):
    with open(path, "rb") as file:
        start = 14 if struct.unpack("=20xI", file.read(24))[0] == ETHERNET else 0
        while header := file.read(16):
            seconds, nanoseconds, length, _ = struct.unpack("=IIII", header)
            ip = file.read(length)[start:]
            tcp = ip[(ip[0] & 15) * 4:]
            data = tcp[(tcp[12] >> 4) * 4:]
            size = int.from_bytes(ip[2:4], "big") - (len(ip) - len(data))
            yield seconds * 10**9 + nanoseconds, *struct.unpack("!HHI", tcp[:8]), tcp[13], size, data


def is_of_handshake(size, data):
    return data[0] in (CHANGE_CIPHER, HANDSHAKE) or (data[0] == DATA and size <= LONGEST_FINISHED)


class Connection:
    def __init__(self, opened, sequence):
        self.opened, self.sequence, self.request, self.seen = opened, sequence, None, set()


server, connections, requests = int(sys.argv[2]), {}, []
for time, source, destination, sequence, flags, size, data in read_packets(sys.argv[1]):
    client = source if destination == server else destination
    connection = connections.get(client)
    if flags == SYN and (connection is None or connection.sequence != sequence):
        connections[client] = Connection(time, sequence)
    if connection is None or size <= LONGEST_ALERT or (source, sequence) in connection.seen:
        continue
    connection.seen.add((source, sequence))
    request = connection.request
    if source == server:
        if request:
            request["ended"] = time
    elif not is_of_handshake(size, data) and (request is None or request["ended"]):
        connection.request = {"began": time if request else connection.opened, "ended": None}
        requests.append(connection.request)

whole = sorted((request["began"], request["ended"]) for request in requests if request["ended"])
print(json.dumps([{"began": began / 1e9, "ms": (ended - began) / 1e6} for began, ended in whole]))
