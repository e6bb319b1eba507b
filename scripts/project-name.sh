# The part of scripts/install that gives an installation its own Compose project, which no other clone can reach.
# shellcheck shell=bash

readonly PROJECT_LABEL=com.docker.compose.project
readonly VOLUME_LABEL=com.docker.compose.volume

# list_volumes PROJECT: prints the volumes that are named after the project, such as samtal_postgres.
list_volumes() { docker volume ls --quiet --filter "label=$PROJECT_LABEL=$1" --filter "name=^$1_"; }

# find_other_clone FILTER: prints the folder of another clone that has a container which matches the filter of `docker ps`.
find_other_clone() {
    local folder
    docker ps --all --filter "$1" --format "{{.Label \"$PROJECT_LABEL.working_dir\"}}" | sort -u | while read -r folder; do
        # A moved clone's containers still name its former folder.
        if [[ -e $folder/scripts/samtal && ! $folder -ef . ]]; then echo "$folder"; fi
    done
}

# Prints the backup folder's absolute path.
backup_folder() {
    local folder
    folder=$(saved SAMTAL_BACKUP_FOLDER)
    folder=${folder/#\~/$HOME}
    realpath --canonicalize-missing --no-symlinks "${folder:-backups}"
}

# Two installations would mix their backups in a shared folder, and delete each other's.
check_backup_folder() {
    local other
    other=$(find_other_clone "volume=$(backup_folder)")
    [[ -z $other ]] || fail "$other keeps its backups in $(backup_folder). Change or remove SAMTAL_BACKUP_FOLDER in .env, and run scripts/install again."
}

# record_project NAME: makes this folder the owner of the project. The marker comes first, because .env can be mended from it.
record_project() {
    local SAMTAL_PROJECT=$1 marker=.installed-$1.yml
    cat >"$marker" <<END
# Lets this clone control the Compose project $1. Keep this file, and never copy it to another clone.
# folder: $PWD
services: {}
END
    chmod 644 "$marker"
    if [[ $(id -u) == 0 ]]; then chown --reference . "$marker"; fi
    [[ $(saved SAMTAL_PROJECT) == "$SAMTAL_PROJECT" ]] || save SAMTAL_PROJECT
}

# check_movable PROJECT: fails if the project's data is another clone's, or is stored in a place that the operator has chosen.
check_movable() {
    local other volume
    other=$(find_other_clone "label=$PROJECT_LABEL=$1")
    if [[ $other ]]; then
        fail "Samtal was started in $other, and has data. To keep that data, run scripts/install there." \
            "To delete it, run scripts/compose down --volumes there. Afterwards, you can install in this folder."
    fi
    for volume in $(list_volumes "$1"); do
        [[ $(docker volume inspect --format '{{.Driver}} {{len .Options}}' "$volume") == "local 0" ]] ||
            fail "The volume $volume has its own driver or options, so it cannot be moved." \
                "Take a backup, run scripts/compose down --volumes, empty that storage, install, and restore the backup."
    done
}

# copy_volumes OLD NEW: copies a stopped project's volumes to another project, since Docker cannot rename a volume.
copy_volumes() {
    local volume part mounts=()
    for volume in $(list_volumes "$1"); do
        part=${volume#"$1_"}
        docker volume create --label "$PROJECT_LABEL=$2" --label "$VOLUME_LABEL=$part" "$2_$part" >/dev/null || return
        mounts+=(--volume "$volume:/old/$part:ro" --volume "$2_$part:/new/$part")
    done
    docker run --rm --network none --user 0:0 "${mounts[@]}" "$1:local" sh -c 'cp --archive /old/. /new && sync --file-system /new/*'
}

remove_volumes() { list_volumes "$1" | xargs --no-run-if-empty docker volume rm >/dev/null; }

# move_project OLD NEW: moves the data of a plain `docker compose up`. After a failure, the data is where it was.
move_project() (
    check_movable "$1"
    # This also checks that the key file fits the data.
    build_and_set_up
    echo "Stopping Samtal, to move its data from the Compose project $1, which all clones share, to $2 ..."
    save_logs || echo "Warning: the logs could not be saved, and are deleted with the containers." >&2
    compose down --remove-orphans
    # An interruption from here on would leave a second copy of the register, which no erasure reaches.
    trap '' INT TERM HUP
    if ! copy_volumes "$1" "$2"; then
        remove_volumes "$2"
        fail "The data could not be copied, and is unchanged. Solve what is named above, and run scripts/install again."
    fi
    record_project "$2"
    remove_volumes "$1" || fail "The data is moved, but the old volumes above remain. Delete them with docker volume rm, and run scripts/install again."
)

# Names the project at the first run, for example samtal-3f9a61c2. Later runs keep that name, also in a moved clone.
name_project() {
    local name shared other
    if [[ ${COMPOSE_PROJECT_NAME:-}$(saved COMPOSE_PROJECT_NAME) ]]; then
        fail "Remove COMPOSE_PROJECT_NAME from .env and from the shell, because this script names the project. If that project has data, first take a backup, and restore it afterwards."
    fi
    name=$(installed_project)
    if [[ $name ]]; then
        record_project "$name"
        return
    fi
    shared=$(project_name)
    name=$shared-$(od -An -N4 -tx1 /dev/urandom | tr -d ' ')
    for other in $(docker volume ls --quiet --filter "name=^$shared-[0-9a-f]{8}_secrets-operator$"); do
        echo "This machine already has the installation ${other%%_*}, which keeps its data. You are making a separate one."
    done
    if [[ $(list_volumes "$shared") ]]; then move_project "$shared" "$name"; else record_project "$name"; fi
}
