"""server.py ADDRESS PLAIN SECURE LATE-PLAIN LATE-SECURE: answers after 20 ms. The late ports accept a connection after 50 ms."""
import select
import socket
import ssl
import sys
import threading
import time

tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("cert.pem", "key.pem")

# In a capture, a ticket would look like a response.
tls.num_tickets = 0


def answer(connection, reader):
    """Answers one request, and returns whether there was one."""
    first = reader.readline()
    if not first:
        return False
    length = 0
    while (line := reader.readline().lower()).strip():
        if line.startswith(b"content-length:"):
            length = int(line.split(b":")[1])
    if length:
        time.sleep(0.03)
        reader.read(length)
    time.sleep(0.02)
    body = b"x" * (8000 if b"/large/" in first else 200)
    response = b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body)
    if b"/parts/" in first:
        connection.sendall(response[:-100])
        time.sleep(0.03)
        response = response[-100:]
    connection.sendall(response)
    return True


def serve(connection, is_secure):
    try:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if is_secure:
            connection = tls.wrap_socket(connection, server_side=True)
        with connection, connection.makefile("rb") as reader:
            while answer(connection, reader):
                pass
    except OSError:
        pass  # A generator resets its connections when it ends.


def accept(listener, is_secure, is_late):
    while True:
        select.select([listener], [], [])
        if is_late:
            time.sleep(0.05)
        threading.Thread(target=serve, args=(listener.accept()[0], is_secure)).start()


for index, port in enumerate(sys.argv[2:]):
    listener = socket.create_server((sys.argv[1], int(port)), backlog=1024)
    threading.Thread(target=accept, args=(listener, index % 2 == 1, index >= 2)).start()
print("ready", flush=True)
threading.Event().wait()
