"""names.py MOUNT OTHER_MOUNT: rule 10 of docs/contributing/mount.md. MOUNT must get no events, and cache for long."""
import itertools
import os
import sys
from collections.abc import Callable
from pathlib import Path

mount, other = map(Path, sys.argv[1:])
numbers = itertools.count()


def list_and_replace(replaced: str) -> tuple[Path, Path]:
    """Lists `d`, and then replaces `d` or `d/f` on the other mount. Returns `d/f`, and the old file on the other mount."""
    name = str(next(numbers))
    there, file = other / name, mount / name / "d/f"
    for directory, text in ("d", "old"), ("new", "newer"):
        (there / directory).mkdir(parents=True)
        (there / directory / "f").write_text(text)
    os.listdir(file.parent)
    file.stat()
    (there / replaced).rename(there / "old")
    (there / replaced.replace("d", "new")).rename(there / replaced)
    return file, there / ("old/f" if replaced == "d" else "old")


def read(file: Path) -> None:
    """An open sees the new file."""
    assert file.read_text() == "newer"


def append(file: Path) -> None:
    """Writes without a truncation, which would confirm the name."""
    with file.open("a") as opened:
        opened.write("!")


def remove_in_working_directory(file: Path) -> None:
    """chdir(2) keeps the directory."""
    os.chdir(file.parent)
    os.remove(file.name)
    os.chdir("/")


def chmod_through_descriptor(file: Path) -> None:
    """O_PATH keeps the file, and sends the mount nothing but lookups."""
    descriptor = os.open(file, os.O_PATH)
    os.chmod(f"/proc/self/fd/{descriptor}", 0o700)
    os.close(descriptor)


def state(file: Path) -> tuple[str, int, list[str]]:
    """All that the calls below can change."""
    return file.read_text(), file.stat().st_mode, os.listxattr(file)


CALLS: dict[str, Callable[[Path], object]] = {
    "open": read,
    "rm": Path.unlink,
    "rewrite": lambda file: file.write_text("!"),
    "append": append,
    "truncate": lambda file: os.truncate(file, 1),
    "chmod": lambda file: file.chmod(0o700),
    "setxattr": lambda file: os.setxattr(file, "user.a", b"1"),
    "rename": lambda file: file.rename(file.with_name("g")),
    "chdir": remove_in_working_directory,
    "O_PATH": chmod_through_descriptor,
}

failures = []
for replaced in "d", "d/f":
    # On a busy machine, the mount sometimes cannot tell the system call, and asks the namenode.
    assert any(list_and_replace(replaced)[0].stat().st_size == len("old") for _ in range(20)), "no name is remembered"
    for name, call in CALLS.items():
        file, old = list_and_replace(replaced)
        before = state(old)
        try:
            call(file)
            assert state(old) == before
        except (AssertionError, OSError) as error:
            failures.append(f"{name} after {replaced} was replaced: {error!r}")
assert not failures, "\n".join(failures)
print(f"ok stat uses a listed name, but {len(CALLS)} other calls leave a replaced file or directory alone")
