// Counts the reads of each sample, and writes results/report.html. The steps run on the cluster once they have a
// container, or the runner has --default-image.
process count_reads {
  input: tuple val(sample), path(reads)
  output: path 'count.txt'
  script:
    """
    set -o pipefail
    lines=\$(gzip -cd $reads | wc -l)
    echo $sample: \$((lines / 4)) reads > count.txt
    """
}

process report {
  publishDir 'results', mode: 'copy'
  input: path 'count*.txt'
  output: path 'report.html'
  script: "sort count*.txt | sed 's|.*|<p>&</p>|' > report.html"
}

workflow {
  samples = Channel.fromPath(params.input).splitCsv(header: true).map { row -> [row.sample, file(row.reads)] }
  count_reads(samples).collect() | report
}
