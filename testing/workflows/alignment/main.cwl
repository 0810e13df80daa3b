cwlVersion: v1.2
class: Workflow
requirements:
  ScatterFeatureRequirement: {}
  DockerRequirement: {dockerPull: "localhost/tools:latest"}
inputs:
  genome: {type: File, default: {class: File, location: genome.fa}}
  reads:
    type: File[]
    default: [{class: File, location: reads/liver.fq}, {class: File, location: reads/lung.fq}]
outputs:
  counts: {type: "File[]", outputSource: count/counts}
steps:
  index:
    in: {genome: genome}
    out: [index]
    run:
      class: CommandLineTool
      inputs: {genome: File}
      arguments: [bash, -c, "mkdir index; bwa index -p index/genome $(inputs.genome.path)"]
      outputs:
        index: {type: Directory, outputBinding: {glob: index}}
  align:
    in: {index: index/index, reads: reads}
    scatter: reads
    out: [sam]
    run:
      class: CommandLineTool
      requirements:
        ResourceRequirement: {coresMin: 2}
      inputs: {index: Directory, reads: File}
      arguments: [bwa, mem, -t, $(runtime.cores), $(inputs.index.path)/genome, $(inputs.reads.path)]
      stdout: $(inputs.reads.nameroot).sam
      outputs: {sam: stdout}
  count:
    in: {sam: align/sam}
    scatter: sam
    out: [counts]
    run:
      class: CommandLineTool
      inputs: {sam: File}
      stdin: $(inputs.sam.path)
      arguments: [bash, -c, "samtools sort | samtools flagstat -"]
      stdout: $(inputs.sam.nameroot).txt
      outputs: {counts: stdout}
