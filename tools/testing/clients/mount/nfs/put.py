"""put.py URL: writes standard input to a new file over NFS. nfs-cp cannot: it truncates, which Apache's gateway refuses."""
import os
import sys
from ctypes import CDLL, POINTER, Structure, byref, c_char_p, c_uint64, c_void_p


class Url(Structure):
    _fields_ = [("server", c_char_p), ("path", c_char_p), ("file", c_char_p)]


# The functions of libnfs 4.
libnfs = CDLL("libnfs.so.13")
libnfs.nfs_init_context.restype = c_void_p
libnfs.nfs_parse_url_full.restype = POINTER(Url)
libnfs.nfs_get_error.restype = c_char_p
context = c_void_p(libnfs.nfs_init_context())


def call(function, *arguments):
    if function(context, *arguments) < 0:
        sys.exit(f"{function.__name__}: {libnfs.nfs_get_error(context).decode()}")


url = libnfs.nfs_parse_url_full(context, sys.argv[1].encode()).contents
call(libnfs.nfs_mount, url.server, url.path)
file = c_void_p()
call(libnfs.nfs_create, url.file, os.O_WRONLY | os.O_SYNC, 0o644, byref(file))
while piece := sys.stdin.buffer.read(1 << 20):
    call(libnfs.nfs_write, file, c_uint64(len(piece)), piece)
call(libnfs.nfs_close, file)
