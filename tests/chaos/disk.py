"""A private in-memory file system for simulating a full disk."""

import ctypes
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.servers.process import folder_for
from tests.support.process import eventually

# From sched.h and mount.h.
NEW_MOUNTS = 0x00020000
NEW_USER = 0x10000000
REMOUNT = 0x20
PRIVATE = 0x4000 | 1 << 18
DETACH = 2
SIZE = 8 << 30
"""The disk size in bytes, more than any run needs. Only written data uses memory."""

_libc = ctypes.CDLL(None, use_errno=True)


class Disk:
    """A tmpfs mount that can be shrunk to simulate a full disk."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        _mount(folder, 0, SIZE)

    def fill(self) -> None:
        """Shrink the disk so that no free space is left."""
        eventually(self._has_shrunk, "the disk is full")

    def clear(self) -> None:
        """Restore the disk's free space."""
        _mount(self.folder, REMOUNT, SIZE)

    def _has_shrunk(self) -> bool:
        """Shrink the disk until no free space is left.

        Returns False if the resize fails, which a concurrent write can cause.
        """
        stats = os.statvfs(self.folder)
        try:
            _mount(self.folder, REMOUNT, (stats.f_blocks - stats.f_bfree) * stats.f_bsize)
        except OSError:
            return False
        return True


def may_mount() -> bool:
    """Give this process a private mount namespace. Return False if that is not permitted.

    Call this before starting any other thread. Non-root users need kernel support for user
    namespaces.
    """
    user = os.getuid()
    group = os.getgid()
    try:
        _done(_libc.unshare(NEW_MOUNTS | (NEW_USER if user else 0)))
        if user:
            Path("/proc/self/setgroups").write_text("deny")
            Path("/proc/self/uid_map").write_text(f"{user} {user} 1")
            Path("/proc/self/gid_map").write_text(f"{group} {group} 1")
        _done(_libc.mount(b"none", b"/", None, PRIVATE, None))
    except OSError:
        return False
    return True


@contextmanager
def disk() -> Iterator[Disk]:
    """Mount an empty disk, which is removed when the block or the process ends."""
    with folder_for("disk", None) as place:
        try:
            yield Disk(place)
        finally:
            _done(_libc.umount2(os.fsencode(place), DETACH))


def _mount(folder: Path, flags: int, size: int) -> None:
    options = f"size={size},mode=755".encode()
    _done(_libc.mount(b"tmpfs", os.fsencode(folder), b"tmpfs", flags, options))


def _done(status: int) -> None:
    if status:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
