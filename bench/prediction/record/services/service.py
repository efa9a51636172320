"""A service whose requests hold memory, threads or files. The query string is `Hold` of ../program.ts."""
import contextlib, http.server, os, shutil, threading, time, urllib.parse
import prometheus_client

requests = prometheus_client.Counter('http_requests', 'Requests served', ['code'])
held = {}  # key: (expiry, release)

def acquire(kind, size, key):
    """Takes the resource and returns the function that releases it."""
    path = f'/data/{key}'
    if kind == 'memory':
        return bytearray(b'x' * size * 1024).clear
    if kind == 'thread':
        done = threading.Event()
        for _ in range(size):
            threading.Thread(target=done.wait, daemon=True).start()
        return done.set
    if kind == 'inode':
        os.mkdir(path)
        for index in range(size - 1):
            open(f'{path}/{index}', 'w').close()
        return lambda: shutil.rmtree(path)
    with open(path, 'ab') as file:
        file.write(b'x' * size * 1024)
    # Pages that are read twice become active, and so count towards the working set.
    for _ in range(2 if kind == 'hot-file' else 0):
        with open(path, 'rb') as file:
            file.read()
    return lambda: os.remove(path)

class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        url = urllib.parse.urlparse(self.path)
        query = dict(urllib.parse.parse_qsl(url.query))
        code, body = 200, prometheus_client.generate_latest() if url.path == '/metrics' else b''
        try:
            if 'kind' in query:
                release = acquire(query['kind'], int(query['size']), query['key'])
                held[query['key']] = time.time() + int(query['ttlS']), release
        except (OSError, RuntimeError) as error:
            code, body = 500, str(getattr(error, 'strerror', error)).encode()
        if url.path == '/request':
            requests.labels(code).inc()
        self.send_response(code)
        self.send_header('Content-Type', 'text/plain; version=0.0.4')
        self.end_headers()
        with contextlib.suppress(ConnectionError):
            self.wfile.write(body)

    def log_message(self, *_):
        pass

class Server(http.server.HTTPServer):
    request_queue_size = 64

    def service_actions(self):
        now = time.time()
        for key in [key for key, (expiry, _) in held.items() if expiry < now]:
            held.pop(key)[1]()

Server(('', 8000), Handler).serve_forever(2)
