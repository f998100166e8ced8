"""python3 delay.py NAME NAME FILE: creates two tap devices, and then forwards frames between them in the background.

Each frame waits for half of the round-trip time, which FILE has in milliseconds. The file is read ten times a second."""
import collections
import contextlib
import fcntl
import os
import select
import struct
import sys
import time

# From linux/if_tun.h. With offloading, a frame has up to 64 KiB, so a few thousand frames a second are a fast link.
TUNSETIFF, TUNSETOFFLOAD = 0x400454CA, 0x400454D0
TAP_WITH_OFFLOAD_HEADER = 0x0002 | 0x1000 | 0x4000
CHECKSUM_AND_SEGMENTATION = 0x01 | 0x02 | 0x04
MAX_FRAME_BYTES = 70_000
REREAD_S = 0.1


def tap(name):
    descriptor = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(descriptor, TUNSETIFF, struct.pack("16sH22x", name.encode(), TAP_WITH_OFFLOAD_HEADER))
    fcntl.ioctl(descriptor, TUNSETOFFLOAD, CHECKSUM_AND_SEGMENTATION)
    return descriptor


def forward(near, far, path):
    frames = collections.deque()
    reread_at = 0
    while True:
        if time.monotonic() >= reread_at:
            with open(path) as file:
                one_way_s = float(file.read()) / 2000
            reread_at = time.monotonic() + REREAD_S
        wake_at = min(frames[0][0], reread_at) if frames else reread_at
        for end in select.select([near, far], [], [], max(0, wake_at - time.monotonic()))[0]:
            frames.append((time.monotonic() + one_way_s, far if end == near else near, os.read(end, MAX_FRAME_BYTES)))
        while frames and frames[0][0] <= time.monotonic():
            _, end, frame = frames.popleft()
            # A device that is not up yet loses the frame.
            with contextlib.suppress(OSError):
                os.write(end, frame)


ends = tap(sys.argv[1]), tap(sys.argv[2])
if os.fork() == 0:
    forward(*ends, sys.argv[3])
