#!/usr/bin/python3
"""Prints the first of 49 free ports, and keeps other builds away from them until its standard input ends.

Like the class Ports of the Java tests, it claims a block by listening on the port before them.
"""

import random
import socket
import sys

BLOCK = 50
BLOCKS = range(10_000, 32_000, BLOCK)

for first in random.sample(BLOCKS, len(BLOCKS)):
    try:
        with socket.create_server(("127.0.0.1", first)):
            for port in range(first + 1, first + BLOCK):
                socket.create_server(("127.0.0.1", port)).close()
            print(first + 1, flush=True)
            sys.stdin.read()
            break
    except OSError:
        pass  # another build has the block, or some program one of its ports
else:
    sys.exit("there is no block of free ports")
