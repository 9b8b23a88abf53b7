"""Logs each request: its time, how many requests to its path are open, and what it has. The query sets the delay and the status."""
import collections
import http.server
import sys
import threading
import time
import urllib.parse

FORM = '<form method="post" action="/submit"><input type="hidden" name="key" value="k1"><input name="who"><button>Go</button></form>'
lock = threading.Lock()
open_requests = collections.Counter()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        path, _, query = self.path.partition("?")
        options = dict(urllib.parse.parse_qsl(query))
        sent = "&".join(sorted(self.rfile.read(int(self.headers.get("Content-Length", 0))).decode().split("&")))
        with lock, open(sys.argv[2], "a") as log:
            open_requests[path] += 1
            print(f"{time.time():.3f}", open_requests[path], path, self.command, sent, self.headers.get("Authorization", ""), file=log)

        time.sleep(float(options.get("wait", 0)))
        with lock:
            open_requests[path] -= 1

        kind, body = ("text/html", FORM) if path in ("/form", "/submit") else ("application/json", '{"id":17}')
        body = "<p>Thanks</p>" if path == "/submit" else body
        self.send_response_only(int(options.get("status", 200)))
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        time.sleep(float(options.get("download", 0)))
        self.wfile.write(body.encode())

    do_POST = do_GET


http.server.ThreadingHTTPServer.request_queue_size = 100
http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()
