# Usage: awk -f upgrade_steps.awk INSTALLED_CHANGELOG NEW_CHANGELOG
#
# Prints the steps that the new changelog has added for the installed format and later ones.
# It is written in awk, because scripts/upgrade uses it on machines that have no Python.

function finish_step(    words) {
    words = step
    gsub(/[ \n]+/, " ", words)
    if (is_installed) taken[format, words] = 1
    else if (step != "" && format >= installed_format && !((format, words) in taken)) {
        gsub(/ *<!--[^>]*-->/, "", step)
        steps[heading, format] = steps[heading, format] step
    }
    step = ""
}

FNR == 1 || /^[^ ]/ { finish_step() }
FNR == 1 { is_installed = FILENAME == ARGV[1]; format = 0; heading = "" }
/^## From format / {
    format = $4 + 0
    if (is_installed && format > installed_format) installed_format = format
    if (format > newest_format) newest_format = format
}
/^### / { heading = substr($0, 5) }
/^- / || (step != "" && NF) { step = step $0 "\n" }

END {
    finish_step()
    count = split("Before,After,Stable API,Events", headings, ",")
    for (place = 1; place <= count; place++) {
        text = ""
        for (format = 1; format <= newest_format; format++) text = text steps[headings[place], format]
        if (text != "") output = output (output == "" ? "" : "\n") headings[place] ":\n" text
    }
    printf "%s", output == "" ? "This upgrade needs no steps.\n" : output
}
