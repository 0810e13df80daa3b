params.pause = 0
params.status = 0

process read_file {
  input: path source
  output: path 'read_file'
  script: "test -s $source; date +'read_file %s%3N' > read_file"
}

process read_folder {
  input: path folder
  output: path 'read_folder'
  script: "test -s $folder/inner/file; date +'read_folder %s%3N' > read_folder"
}

process write_folder {
  output: path 'written'
  script: "mkdir written; date +'write_folder %s%3N' > written/time"
}

process read_output {
  input: path written
  output: path 'read_output'
  script: "cat $written/time > read_output; date +'read_output %s%3N' >> read_output"
}

process finish {
  publishDir 'results', mode: 'copy'
  input: path earlier
  output: path 'times'
  script:
    """
    sleep $params.pause || true
    cat $earlier > times
    date +'finish %s%3N' >> times
    echo stopping with status \$(($params.status)) >&2
    exit $params.status
    """
}

workflow {
  read_file(file('file')).mix(read_folder(file('folder')), read_output(write_folder())).collect() | finish
}
