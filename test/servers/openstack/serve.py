"""Usage: serve.py PORT MODULE. Serves the module's WSGI application on loopback."""
import importlib
import socketserver
import sys
from wsgiref import simple_server


class Server(socketserver.ThreadingMixIn, simple_server.WSGIServer):
    daemon_threads = True


port, module = int(sys.argv[1]), sys.argv[2]
# The services parse the command line as their own.
del sys.argv[1:]
# Glance hangs in a server with threads.
server = simple_server.WSGIServer if module.startswith("glance") else Server
simple_server.make_server("127.0.0.1", port, importlib.import_module(module).application, server).serve_forever()
