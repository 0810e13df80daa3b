process index {
  container 'localhost/tools:latest'
  memory '2 TB' // more than the cluster has
  scratch true // a folder that the workers can't reach
  input: path genome
  output: path 'index'
  script: "mkdir index; bwa index -p index/genome $genome"
}

process align {
  container 'localhost/tools:latest'
  tag "$reads.baseName"
  cpus 2
  input:
    path index
    path reads
  output: path '*.bam'
  script: "bwa mem -t $task.cpus $index/genome $reads | samtools sort -o ${reads.baseName}.bam"
}

process flagstat {
  container 'localhost/tools:latest'
  publishDir 'counts', mode: 'copy'
  input: path bam
  output: path '*.txt'
  script: "samtools flagstat $bam > ${bam.baseName}.txt"
}

workflow {
  align(index(file('genome.fa')), Channel.fromPath('reads/*.fq')) | flagstat
}
