# SPDX-License-Identifier: Apache-2.0
"""An HTTP proxy that sends each request to the next of the brokers in its arguments, so that a read follows a write on another broker.

It prints its URL, and then one line for each request.
"""
import itertools
import sys
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

BROKERS = itertools.cycle(sys.argv[1:])
NOT_FORWARDED = {"host", "connection", "content-length", "transfer-encoding"}


class Proxy(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def forward(self):
        broker = next(BROKERS)
        length = self.headers["Content-Length"]
        request = None if length is None else self.rfile.read(int(length))
        connection = HTTPConnection(broker, timeout=60)
        try:
            connection.request(self.command, self.path, request, dict(forwarded(self.headers)))
            response = connection.getresponse()
            body = response.read()
        finally:
            connection.close()
        error = body.decode() if response.status >= 400 else ""
        sys.stdout.write(f"{broker} {self.command} {self.path} {response.status} {error}\n")
        sys.stdout.flush()
        self.send_response_only(response.status)
        for name, value in forwarded(response.headers):
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = do_PUT = do_DELETE = forward


class Server(ThreadingHTTPServer):
    request_queue_size = 128


def forwarded(headers):
    return [(name, value) for name, value in headers.items() if name.lower() not in NOT_FORWARDED]


server = Server(("127.0.0.1", 0), Proxy)
print(f"http://127.0.0.1:{server.server_port}", flush=True)
server.serve_forever()
