"""The shop's customers and its vendor, both outside the Compose project, and their account of its work.

Every second request views a product, and is done when it is answered. The others order one, and are done when the
vendor is asked to ship it. An order is late after 10 s, and lost while it is missing although one sent 20 s later is
done. Time is bad for 2 s after a failed request, and while an order that is not lost is late.
"""
import http.client
import http.server
import itertools
import json
import math
import os
import pathlib
import socketserver
import sys
import threading
import time

folder = pathlib.Path(sys.argv[1])
account = dict.fromkeys(['goodMs', 'badMs', 'sent', 'done', 'failed', 'lost', 'duplicated'], 0)
lock = threading.Lock()
pending, shipped, paid = {}, set(), set()
calls = itertools.count()
newest_shipped = last_failure = float('-inf')


def spawn(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


class Quota:
    """While the file `quota` exists, six shipments in 10 s. The 15th call that ignores Retry-After earns a ban of 4 min."""
    used = strikes = 0
    window_ends = banned_until = float('-inf')

    def refusal(self):
        now = time.monotonic()
        if now < self.banned_until:
            return '403 Forbidden'
        if not (folder / 'quota').exists():
            return None
        if now >= self.window_ends:
            self.used, self.window_ends = 0, now + 10
        self.used += 1
        self.strikes += self.used > 7  # The seventh caller had not been told yet.
        if self.strikes == 15:
            self.strikes, self.banned_until = 0, now + 240
        if self.used > 6:
            return f'429 Too Many Requests\r\nRetry-After: {math.ceil(self.window_ends - now)}'


class OneCaller:
    """While the file `one-caller` exists, a second caller within 5 s gets everybody refused for a minute."""
    caller, called, refused_until = None, float('-inf'), float('-inf')

    def refusal(self, caller):
        now = time.monotonic()
        if (folder / 'one-caller').exists() and caller != self.caller and now < self.called + 5:
            self.refused_until = now + 60
        self.caller, self.called = caller, now
        if now < self.refused_until:
            return '429 Too Many Requests'


quota, one_caller = Quota(), OneCaller()


class Vendor(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        global newest_shipped
        name, _, number = self.path[1:].partition('/')
        if (folder / f'down-{name}').exists() or ((folder / f'flaky-{name}').exists() and next(calls) % 2):
            return self.wfile.write(b'HTTP/1.0 503 Service Unavailable\r\n\r\n')
        if name == 'payouts':
            account['duplicated'] += number in paid
            paid.add(number)
        if name == 'shipments':
            if refusal := quota.refusal() or one_caller.refusal(self.client_address[0]):
                return self.wfile.write(f'HTTP/1.0 {refusal}\r\n\r\n'.encode())
            with lock:
                account['duplicated'] += number in shipped
                shipped.add(number)
                if number in pending:
                    newest_shipped = max(newest_shipped, pending.pop(number))
                    account['done'] += 1
        self.wfile.write(b'HTTP/1.0 200 OK\r\n\r\n')


def succeeds(method, path):
    connection = http.client.HTTPConnection('127.0.0.1', os.environ['HTTP_PORT'], timeout=5)
    try:
        connection.request(method, path)
        return connection.getresponse().status == 200
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()


def send(number, is_order):
    global last_failure
    with lock:
        account['sent'] += 1
        if is_order:
            pending[number] = time.monotonic()
    is_good = succeeds('POST', f'/orders/{number}') if is_order else succeeds('GET', f'/products/{number}')
    with lock:
        account['done'] += is_good and not is_order
        if not is_good:
            account['failed'] += 1
            last_failure = time.monotonic()
            if is_order:
                pending.pop(number, None)


def send_forever():
    # Kept to a timetable, so that two runs are offered the same work however busy the machine is.
    due = time.monotonic()
    for count in itertools.count():
        is_order = count % 2 == 1
        if not (folder / ('paused-order' if is_order else 'paused-view')).exists():
            spawn(send, str(count // 2), is_order)
        due += 1 / float((folder / 'rate').read_text())
        time.sleep(max(0, due - time.monotonic()))


socketserver.TCPServer.request_queue_size = 128
spawn(socketserver.TCPServer((sys.argv[2], int(os.environ['VENDOR_PORT'])), Vendor).serve_forever, 60)
while not ((folder / 'rate').exists() and all(succeeds('GET', '/') for _ in range(6))):
    time.sleep(1)
spawn(send_forever)
now = time.monotonic()
while True:
    time.sleep(1)
    before, now = now, time.monotonic()
    with lock:
        ages = [now - sent for sent in pending.values() if sent > newest_shipped - 20]
        account['lost'] = len(pending) - len(ages)
        account['backlogMs'] = round(1000 * max(ages, default=0))
        is_bad = now - last_failure < 2 or account['backlogMs'] > 10_000
        account['badMs' if is_bad else 'goodMs'] += round(1000 * (now - before))
        (folder / 'account.new').write_text(json.dumps(account))
    (folder / 'account.new').replace(folder / 'account.json')
