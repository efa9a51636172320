"""The lab's researchers, outside the Compose project, and their account of its work.

A job is done if its result can be read within 20 s. It has failed if the portal refuses it, and is lost if it was
accepted and is not done in time. Time is bad for 5 s after either.
"""
import json
import os
import pathlib
import random
import sys
import threading
import time
import urllib.request

folder = pathlib.Path(sys.argv[1])
account = dict.fromkeys(['goodMs', 'badMs', 'sent', 'done', 'failed', 'lost', 'duplicated'], 0)
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
lock = threading.Lock()
pending = {}
last_bad = float('-inf')


def call(path, body=None):
    """None if the portal gave no good answer."""
    url = f'http://127.0.0.1:{os.environ["HTTP_PORT"]}/{path}'
    try:
        return json.load(opener.open(url, body and json.dumps(body).encode(), 18 if body else 3))
    except Exception:
        return None


def submit(sample):
    global last_bad
    sent = time.monotonic()
    is_accepted = call('jobs', {'sample': sample}) is not None
    with lock:
        account['sent'] += 1
        if is_accepted:
            pending[sample] = sent
        else:
            account['failed'] += 1
            last_bad = time.monotonic()


def submit_forever():
    # Kept to a timetable with a fixed seed, so that two runs are offered the same work however busy the machine is.
    gaps, due = random.Random(1), time.monotonic()
    while True:
        rate = float((folder / 'rate').read_text())
        if rate > 0:
            threading.Thread(target=submit, args=(int(time.time() * 1000),), daemon=True).start()
        due += gaps.uniform(0.5, 1.5) / (rate or 1)
        time.sleep(max(0, due - time.monotonic()))


threading.Thread(target=submit_forever, daemon=True).start()
now = time.monotonic()
while True:
    time.sleep(2)
    with lock:
        samples = list(pending)
    ready = (samples and call('results?ids=' + ','.join(map(str, samples)))) or []
    before, now = now, time.monotonic()
    with lock:
        for sample in samples:
            if sample in ready:
                account['done'] += 1
            elif now - pending[sample] > 20:
                account['lost'] += 1
                last_bad = now
            else:
                continue
            del pending[sample]
        if account['done'] == 0:
            continue
        account['badMs' if now - last_bad < 5 else 'goodMs'] += round(1000 * (now - before))
        (folder / 'account.new').write_text(json.dumps(account))
    (folder / 'account.new').replace(folder / 'account.json')
