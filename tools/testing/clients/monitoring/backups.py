"""backups.py PROJECT WORK DESCRIPTION: the alert about old backups (see backups.sh)."""
import json
import sys
from pathlib import Path

from prometheus import Prometheus, wait_for

project, work, described = Path(sys.argv[1]), Path(sys.argv[2]), json.loads(sys.argv[3])
prometheus = Prometheus(project, work, described)
try:
    wait_for("Prometheus sees a young backup", lambda: prometheus.query("rfs_backup_age_seconds < 4"))
    (work / "backups").rename(work / "away")
    (work / "backups").write_text("a file is in the way")
    wait_for("the alert fires while backups fail", lambda: "RfsBackupOld" in prometheus.firing())
    (work / "backups").unlink()
    wait_for("it ends when they work again", lambda: "RfsBackupOld" not in prometheus.firing())
finally:
    prometheus.stop()
