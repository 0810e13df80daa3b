version 1.0

workflow alignment {
  input {
    File genome
    Array[File] reads
  }
  call index { input: genome = genome }
  scatter (sample in reads) {
    call align { input: index = index.files, reads = sample }
    call count { input: bam = align.bam }
  }
  output { Array[File] counts = count.counts }
}

task index {
  input { File genome }
  command <<< bwa index -p genome ~{genome} >>>
  output { Array[File] files = glob("genome.*") }
  runtime { docker: "localhost/tools:latest" }
}

task align {
  input {
    Array[File] index
    File reads
  }
  String name = basename(reads, ".fq")
  command <<< bwa mem -t 2 "$(dirname ~{index[0]})/genome" ~{reads} | samtools sort -o ~{name}.bam >>>
  output { File bam = "~{name}.bam" }
  runtime {
    docker: "localhost/tools:latest"
    cpu: 2
    memory: "1 GiB"
  }
}

task count {
  input { File bam }
  String name = basename(bam, ".bam")
  command <<< samtools flagstat ~{bam} > ~{name}.txt >>>
  output { File counts = "~{name}.txt" }
  runtime { docker: "localhost/tools:latest" }
}
