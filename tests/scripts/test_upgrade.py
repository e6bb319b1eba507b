"""What scripts/upgrade decides, with real git and a Docker that only records its commands.

tests/containers/test_second_year.py runs the script against real containers.
"""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from samtal.backup.take import FILE_NAME
from tests.containers.stack import GIT, Stack
from tests.support.process import PROJECT

pytestmark = pytest.mark.extended

COMPOSE = "image: postgres:18-bookworm\nimage: rabbitmq:4.3-management\n"
SCRIPTS = (
    "scripts/upgrade",
    "scripts/installation.sh",
    "scripts/remove_newer_bindings.py",
    "samtal/installation/upgrade_steps.awk",
)
CHANGELOG = "## From format 3\n\n### Before\n\n- An old step.\n"
MIGRATION = "services/mail/migrations/versions/0002_shift.py"
# Shell functions, since the temporary folder may forbid programs. Docker fails at a command that
# contains FAILING, and Ctrl-C is pressed during one that contains INTERRUPTED.
FAKES = {
    "docker": """
        echo "$*" >>../commands
        if [[ ${3:-} == "{{.Config.Image}}" || $* == *"${FAILING:-never}"* ]]; then return 1; fi
        if [[ $* == *"${INTERRUPTED:-never}"* ]]; then kill -TERM $$; fi
        case $* in
            "compose config") echo "name: samtal-1f" ;;
            info*) echo . ;;
            inspect*) echo "${HEALTH:-healthy} id name hash ${STARTED_AT:-9999-01-01}" ;;
            "image inspect"*) echo "${IMAGE_ID:-id}" ;;
            "image ls"*) (cd .. && ls samtal-1f:commit-*) ;;
            "image rm"*) rm "../$3" ;;
            "tag samtal-1f:local"*) cp ../image "../$3" ;;
            tag*) cp "../$2" ../image ;;
            *--services) echo rabbitmq mail ;;
            *--hash*) echo "$4 ${HASH:-hash}" ;;
            *{{.Name}}) printf 'samtal-mail-%s\\n' ${REPLICAS:-} ;;
            "compose build"*) echo "$SAMTAL_COMMIT" >../image ;;
            "compose ps --all --quiet") echo container ;;
            */backups/logs-*) cat >/dev/null ;;
            *"find /backups"*) find .. "${@: -6}" ;;
            *printenv*) cat ../image ;;
            "compose rm"*) : >../watcher ;;
            *--remove-orphans) echo running >../watcher ;;
            *"--status running watch") cat ../watcher ;;
            *"--status running rabbitmq") echo container ;;
        esac
    """,
    "xargs": "cat >/dev/null",
    "df": """printf 'header\\ndisk 0 0 %s\\n' "${FREE_MB:-9000}" """,
    "scripts/samtal": """docker samtal "$@" """,
}


class Clone(Stack):
    def upgrade(
        self, *arguments: str, ok: bool = True, stdin: int = subprocess.DEVNULL, **variables: str
    ) -> str:
        """Run the script, and return its output."""
        fakes = "".join(f"{name}() {{\n{body}\n}}\n" for name, body in FAKES.items())
        self.folder.with_name("fakes").write_text(fakes)
        self.folder.with_name("commands").write_text("")
        result = subprocess.run(
            ["bash", "scripts/upgrade", *arguments],
            cwd=self.folder,
            env=os.environ | variables | {"BASH_ENV": str(self.folder.with_name("fakes"))},
            stdin=stdin,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        assert (result.returncode == 0) == ok, result.stdout
        return result.stdout

    @property
    def commands(self) -> str:
        """The arguments of the last run's Docker commands, one command on each line."""
        return self.folder.with_name("commands").read_text()

    @property
    def commit(self) -> str:
        return self.run("git", "rev-parse", "--short", "HEAD").strip()


@pytest.fixture
def clone(tmp_path: Path) -> Clone:
    clone = Clone(tmp_path / "samtal")
    (clone.folder / "scripts").mkdir(parents=True)
    (clone.folder / "infra/deploy/rabbitmq").mkdir(parents=True)
    (clone.folder / "samtal/installation").mkdir(parents=True)
    for name in SCRIPTS:
        shutil.copy(PROJECT / name, clone.folder / name)
    (clone.folder / "CHANGELOG.md").write_text(CHANGELOG)
    (clone.folder / "docker-compose.yml").write_text(COMPOSE)
    (clone.folder / "units.csv").write_text("shipped")
    clone.add_remote()
    (tmp_path / "image").write_text(clone.commit)
    (tmp_path / "watcher").write_text("running")
    (clone.folder / "secrets").mkdir()
    (clone.folder / "secrets/samtal.env").touch()
    return clone


def test_unchanged_version_gets_new_base_images(clone: Clone) -> None:
    assert "--rollback" not in clone.upgrade()
    steps = ["samtal backup", "compose pull", "build --pull", "samtal migrate", "--remove-orphans"]
    positions = [clone.commands.index(step) for step in [*steps, "samtal doctor"]]
    assert positions == sorted(positions)
    assert "nothing to go back to" in clone.upgrade("--rollback", ok=False)


def test_new_steps_are_printed_before_anything_changes(clone: Clone) -> None:
    clone.publish({"CHANGELOG.md": f"{CHANGELOG}- A new step.\n"})
    assert "\nBefore:\n- A new step.\n\nTaking a backup" in clone.upgrade()
    assert "This upgrade needs no steps." in clone.upgrade()


@pytest.mark.parametrize(("answer", "goes_on"), [(b"\n", False), (b"y\n", True)])
def test_terminal_is_asked_about_the_steps_before(
    clone: Clone, answer: bytes, goes_on: bool
) -> None:
    new = clone.publish({"CHANGELOG.md": f"{CHANGELOG}- A new step.\n"})
    keyboard, terminal = os.openpty()
    with os.fdopen(keyboard, "wb", buffering=0) as keys, os.fdopen(terminal, "rb"):
        keys.write(answer)
        clone.upgrade(ok=goes_on, stdin=terminal)
    assert (clone.commit == new) is goes_on


def test_feature_flags_are_enabled_before_a_new_series_of_the_broker(clone: Clone) -> None:
    clone.upgrade()
    assert "enable_feature_flag" not in clone.commands
    new = clone.publish({"docker-compose.yml": COMPOSE.replace("4.3", "4.4")})
    clone.upgrade(ok=False, FAILING="enable_feature_flag")
    assert clone.commit != new
    clone.upgrade()
    assert clone.commands.index("enable_feature_flag all") < clone.commands.index("compose pull")


def test_logs_are_saved_before_the_containers_are_removed(clone: Clone) -> None:
    clone.publish({"code": "new"})
    assert "The logs are saved" in clone.upgrade()
    assert clone.commands.index("/backups/logs-") < clone.commands.index("compose rm")
    assert "logs could not be saved" in clone.upgrade("--rollback", FAILING="/backups/logs-")


@pytest.mark.parametrize(
    "change",
    [{}, {"IMAGE_ID": "new"}, {"HASH": "new"}, {"STARTED_AT": "2000-01-01"}, {"HEALTH": "bad"}],
)
def test_server_is_replaced_only_for_a_reason(clone: Clone, change: dict[str, str]) -> None:
    clone.upgrade(ok=True, **change)
    assert f"compose stop {'rabbitmq ' if change else ''}mail\n" in clone.commands
    assert change or "import_definitions" in clone.commands


def test_replicas_survive_an_interrupted_restart(clone: Clone) -> None:
    clone.upgrade(ok=False, INTERRUPTED="compose rm", REPLICAS="1 2 run-3")
    clone.upgrade()
    assert "--scale mail=2\n" in clone.commands
    clone.upgrade(REPLICAS="1")
    assert "--scale" not in clone.commands


def test_only_the_previous_image_is_kept_and_saves_a_build(clone: Clone) -> None:
    previous = clone.publish({"code": "second"})
    clone.upgrade()
    clone.publish({"code": "third"})
    clone.upgrade()
    clone.upgrade()
    [image] = clone.folder.parent.glob("samtal-1f:commit-*")
    assert image.read_text().strip() == previous
    clone.upgrade("--rollback", FAILING="compose build")
    image.unlink()
    clone.upgrade("--rollback")
    assert "compose build" in clone.commands


def test_unfinished_upgrade_continues_only_with_a_recent_backup(clone: Clone) -> None:
    clone.publish({"code": "new"})
    clone.upgrade(ok=False, FAILING="compose pull")
    backup = clone.folder.with_name("samtal-19700101T000000Z.backup")
    backup.touch()
    assert "none is less than a day old" in clone.upgrade(ok=False, FAILING="samtal backup")
    assert "samtal migrate" not in clone.commands
    backup.with_name(clone.run("date", "--utc", f"+{FILE_NAME}").strip()).touch()
    assert "no new backup was taken" in clone.upgrade(FAILING="samtal backup")


def test_rollback_stops_nothing_if_the_programme_is_too_new(clone: Clone) -> None:
    clone.publish({"code": "new"})
    clone.upgrade()
    assert "cannot read your programme" in clone.upgrade(
        "--rollback", ok=False, FAILING="programme"
    )
    assert "compose stop" not in clone.commands
    clone.upgrade("--rollback")


def test_service_with_its_own_image_is_not_left_behind(clone: Clone) -> None:
    override = "services:\n  metrics:\n    image: samtal-metrics:1.1.0\n"
    (clone.folder / "docker-compose.override.yml").write_text(override)
    assert "Remove that line" in clone.upgrade(ok=False)


def test_newest_release_tag_is_preferred_to_the_branch(clone: Clone) -> None:
    commits = {}
    for tag in ("v1.9.0", "v1.10.0", "v2.0.0rc1"):
        commits[tag] = clone.publish({"code": tag})
        clone.run("git", "-C", "../remote", "tag", tag)
    clone.upgrade()
    assert clone.commit == commits["v1.10.0"]
    assert "is older than v1.10.0" in clone.upgrade("v1.9.0", ok=False)
    clone.upgrade("main")
    clone.upgrade()
    assert clone.commit == commits["v2.0.0rc1"]


@pytest.mark.parametrize(
    ("fault", "step", "state"),
    [
        ("FAILING", "samtal backup", "Samtal is running.\nThe installed version is"),
        ("INTERRUPTED", "compose pull", "Samtal is running.\nThe change from"),
        ("FAILING", "samtal migrate", "A migration that fails changes nothing"),
        ("INTERRUPTED", "compose rm", "Samtal is stopped"),
        ("FAILING", "samtal doctor", "Samtal is running.\nThe installed version is"),
    ],
)
def test_repeated_upgrade_finishes_and_keeps_the_way_back(
    clone: Clone, fault: str, step: str, state: str
) -> None:
    old = clone.commit
    new = clone.publish({"code": "new"})
    assert state in clone.upgrade(ok=False, **{fault: step})
    assert f"To go back to {old}" in clone.upgrade()
    assert clone.commit == new
    clone.upgrade("--rollback")
    assert clone.commit == old
    assert clone.folder.with_name("image").read_text().strip() == old
    assert not any(word in clone.commands for word in ("pull", "restore", "samtal backup", "psql"))


def test_rollback_of_an_unfinished_upgrade_returns_to_the_running_version(clone: Clone) -> None:
    running = clone.publish({"code": "second"})
    clone.upgrade()
    clone.publish({"code": "third"})
    clone.upgrade(ok=False, FAILING="samtal migrate")
    clone.upgrade("--rollback", ok=False, FAILING="compose stop")
    clone.upgrade("--rollback")
    assert clone.commit == running


def test_second_failure_still_says_that_samtal_is_stopped(clone: Clone) -> None:
    old = clone.commit
    clone.publish({"code": "new"})
    clone.upgrade(ok=False, FAILING="--remove-orphans")
    output = clone.upgrade(ok=False, FREE_MB="900")
    assert "Samtal is stopped" in output
    assert f"To go back to {old}" in output


def test_version_pulled_by_hand_is_not_taken_for_the_running_one(clone: Clone) -> None:
    old = clone.commit
    clone.publish({"code": "second"})
    clone.run("git", "pull")
    assert f"To go back to {old}" in clone.upgrade()
    clone.publish({"code": "third"})
    clone.run("git", "pull")
    # As after `docker compose up --build`.
    clone.folder.with_name("image").write_text("")
    assert "nothing to go back to" in clone.upgrade("--rollback", ok=False)


def test_fix_of_an_old_release_does_not_replace_the_main_branch(clone: Clone) -> None:
    running = clone.publish({"code": "main"})
    clone.upgrade()
    clone.run("git", "-C", "../remote", "checkout", "-b", "fixes", "HEAD~")
    clone.publish({"fix": "old"})
    clone.run("git", "-C", "../remote", "tag", "v1.0.1")
    assert "v1.0.1 lacks changes" in clone.upgrade(ok=False)
    assert clone.commit == running


def test_too_little_disk_space_changes_nothing(clone: Clone) -> None:
    assert "has 900 MB free, and an upgrade needs" in clone.upgrade(ok=False, FREE_MB="900")
    assert "samtal backup" not in clone.commands


def test_local_changes_are_never_lost(clone: Clone) -> None:
    units = clone.folder / "units.csv"
    units.write_text("ours")
    kept = clone.publish({"code": "new"})
    assert "Your local changes are kept: units.csv" in clone.upgrade()
    clone.publish({"units.csv": "theirs"})
    assert "units.csv" in clone.upgrade(ok=False)
    assert clone.commit == kept
    assert units.read_text() == "ours"
    clone.run(*GIT, "commit", "--all", "--message", "Our units")
    assert "git merge origin/main" in clone.upgrade(ok=False)
    clone.run(*GIT, "merge", "--strategy-option", "ours", "origin/main")
    assert f"To go back to {kept}" in clone.upgrade()
    assert "would remove the commits that you have made" in clone.upgrade("--rollback", ok=False)
    assert units.read_text() == "ours"


def test_format_that_a_migration_relies_on_is_not_skipped(clone: Clone) -> None:
    needed = clone.publish({"docs/releases/3.txt": ""})
    newest = clone.publish({"services/mail/migrations/versions/0003.py": 'survived_by = "v3"\n'})
    assert f"with scripts/upgrade {needed}" in clone.upgrade(ok=False)
    clone.upgrade(needed)
    clone.upgrade()
    assert clone.commit == newest


@pytest.mark.parametrize(
    "change",
    [f"echo edited >{MIGRATION}", f"mv {MIGRATION} {MIGRATION}.py", f"rm {MIGRATION}"],
    ids=["edited", "renamed", "removed"],
)
def test_version_that_changes_a_migration_is_refused(clone: Clone, change: str) -> None:
    running = clone.publish({MIGRATION: "added"})
    clone.run("git", "pull")
    clone.folder.with_name("image").write_text(running)
    clone.run("bash", "-c", f"cd ../remote && {change}")
    clone.publish({})

    output = clone.upgrade(ok=False)

    assert f"migrations that your databases have already run: {MIGRATION}." in output
    assert f"run scripts/upgrade {running}, which keeps your version" in output
    assert "compose build" not in clone.commands
    assert clone.commit == running
    clone.upgrade(running)


def test_migration_of_a_rolled_back_version_must_not_change_either(clone: Clone) -> None:
    added = clone.publish({MIGRATION: "added"})
    clone.upgrade()
    clone.upgrade("--rollback")
    # The old version lacks the migration, but can still get security fixes.
    clone.upgrade("HEAD")
    clone.publish({MIGRATION: "edited"})
    assert f"already run: {MIGRATION}." in clone.upgrade(ok=False)
    clone.upgrade(added)


def test_migration_that_failed_may_be_corrected(clone: Clone) -> None:
    clone.publish({MIGRATION: "failing"})
    clone.upgrade(ok=False, FAILING="samtal migrate")
    corrected = clone.publish({MIGRATION: "corrected"})
    clone.upgrade()
    assert clone.commit == corrected


def test_advice_after_a_failed_migration_is_to_roll_back(clone: Clone) -> None:
    clone.publish({MIGRATION: "failing"})
    output = clone.upgrade(ok=False, FAILING="samtal migrate")
    assert "Roll back, and report the error" in output
    assert "run: scripts/upgrade --rollback" in output
    assert "run again" not in output


def test_failed_migration_of_an_unchanged_version_needs_no_rollback(clone: Clone) -> None:
    assert "Roll back" not in clone.upgrade(ok=False, FAILING="samtal migrate")


def test_finished_rollback_is_not_repeated_for_the_doctor(clone: Clone) -> None:
    clone.publish({"code": "new"})
    clone.upgrade()
    output = clone.upgrade("--rollback", ok=False, FAILING="samtal doctor")
    assert "check with: samtal doctor" in output
    assert "--rollback" not in output


def test_installation_from_a_tag_follows_the_tags(clone: Clone) -> None:
    clone.run("git", "-C", "../remote", "tag", "v1.0.0")
    clone.run("git", "fetch", "--tags")
    clone.run("git", "checkout", "v1.0.0")
    clone.publish({MIGRATION: "added"})
    assert "Samtal v1.0.0 is running" in clone.upgrade()
    clone.run(*GIT, "-C", "../remote", "tag", "--annotate", "v1.1.0", "--message", "Release")
    assert "Samtal v1.1.0 is running" in clone.upgrade()


def test_servers_are_never_given_files_that_they_cannot_use(clone: Clone) -> None:
    new = clone.publish({"docker-compose.yml": COMPOSE.replace("4.3", "4.4")})
    clone.upgrade()
    assert "cannot use the files of rabbitmq:4.4." in clone.upgrade("--rollback", ok=False)
    clone.publish({"docker-compose.yml": COMPOSE.replace("bookworm", "trixie")})
    assert "needs postgres:18-trixie" in clone.upgrade(ok=False)
    assert clone.commit == new


FIRST_MIGRATION = "services/membership/migrations/versions/0001_schema.py"
FROM_FORMAT_1 = "services/membership/migrations/versions/0002_from_format_1.py"


@pytest.fixture
def format_1(clone: Clone) -> Clone:
    """An installation whose version the script takes for format 1."""
    commit = clone.publish({FIRST_MIGRATION: "format 1"})
    clone.upgrade()
    script = clone.folder / "scripts/upgrade"
    script.write_text(script.read_text().replace("FORMAT_1=40c929613", f"FORMAT_1={commit}"))
    return clone


def test_format_1_is_upgraded_only_by_a_version_that_migrates_it(format_1: Clone) -> None:
    format_1.publish({FIRST_MIGRATION: "format 2"})
    assert "has edited, renamed or removed" in format_1.upgrade(ok=False)
    format_1.publish({FROM_FORMAT_1: "migration"})
    output = format_1.upgrade(ok=False, FAILING="samtal migrate")
    assert "Back to format 1" in output
    assert "--rollback" not in output + format_1.upgrade()
    assert format_1.commands.index("stop gateway watch") < format_1.commands.index("samtal migrate")


def test_rollback_to_format_1_is_refused_and_names_the_backup(format_1: Clone) -> None:
    upgraded = format_1.publish({FIRST_MIGRATION: "format 2", FROM_FORMAT_1: "migration"})
    format_1.upgrade()
    assert "restore your last backup" in format_1.upgrade("--rollback", ok=False)
    for year in (1970, 1971, 9999):
        format_1.folder.with_name(f"samtal-{year}0101T000000Z.backup").touch()
    assert "restore samtal-19710101T000000Z.backup" in format_1.upgrade("--rollback", ok=False)
    format_1.folder.with_name("format-1.backup").touch()
    assert "restore format-1.backup" in format_1.upgrade("--rollback", ok=False)
    assert format_1.commit == upgraded
    assert "compose stop" not in format_1.commands
