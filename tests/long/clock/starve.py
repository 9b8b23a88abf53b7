"""starve.py HOW COMMAND…: runs the command, and takes CPU time from it."""
import os
import signal
import subprocess
import sys
import time

# For how many seconds the command runs, and is then stopped.
TURNS = {"throttled": (0.4, 0.1), "stuttering": (0.011, 0.036)}

how = sys.argv[1]
signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
neighbors = [subprocess.Popen(["sh", "-c", "while :; do :; done"]) for _ in range(2 if how == "neighbors" else 0)]
command = subprocess.Popen(sys.argv[2:], preexec_fn=os.setpgrp)
try:
    while how in TURNS and command.poll() is None:
        for seconds, then in zip(TURNS[how], (signal.SIGSTOP, signal.SIGCONT)):
            time.sleep(seconds)
            os.killpg(command.pid, then)
    command.wait()
finally:
    for process in [command, *neighbors]:
        process.kill()
