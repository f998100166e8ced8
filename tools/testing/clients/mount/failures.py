"""failures.py FUNCTION ARGUMENT...: the programs of failures.sh. The mount has a spool of 8 MiB."""
import ctypes
import errno
import mmap
import os
import subprocess
import sys

import numpy

MIB = 1024 * 1024


def fails(number, call, *arguments):
    try:
        call(*arguments)
    except OSError as error:
        assert error.errno == number, error
    else:
        raise AssertionError(f"{call.__name__} has succeeded")


def exceed_quota(path):
    """The quota has room for less than 4 MiB."""
    file = os.open(path, os.O_WRONLY | os.O_TRUNC)
    os.write(file, b"new")
    fails(errno.EDQUOT, lambda: [os.write(file, bytes(MIB)) for _ in range(4)])
    fails(errno.EDQUOT, os.fsync, file)
    fails(errno.EDQUOT, os.close, file)
    print("ok a write beyond the quota fails, and so do fsync and close")


def map_arrays(directory):
    small, large = f"{directory}/small.npy", f"{directory}/large.npy"
    numpy.save(small, numpy.zeros(MIB, "u1"))
    numpy.save(large, numpy.zeros(9 * MIB, "u1"))
    numpy.load(small, "r+")[-1] = 7
    assert numpy.load(small)[-1] == 7
    fails(errno.ENODEV, numpy.load, large, "r+")
    file = os.open(small, os.O_RDWR)
    fails(errno.ENOSPC, os.ftruncate, file, 9 * MIB)
    fails(errno.ENOSPC, os.close, file)
    print("ok a mapping is stored, or mmap and ftruncate fail if the spool has no room for it")


def outlive_descriptor(path, *command):
    """Changes a mapping after the last close, runs the command, and exits. Python's own mmap would keep a descriptor."""
    libc = ctypes.CDLL(None)
    libc.mmap.restype = ctypes.c_void_p
    file = os.open(path, os.O_RDWR)
    protection = mmap.PROT_READ | mmap.PROT_WRITE
    address = libc.mmap(None, ctypes.c_size_t(3), protection, mmap.MAP_SHARED, file, ctypes.c_long(0))
    os.close(file)
    ctypes.memmove(address, b"OLD", 3)
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)


globals()[sys.argv[1]](*sys.argv[2:])
