checkpoint split:
    input:
        expand("results/{sample}.count", sample=config["samples"]),
    output:
        directory("work/parts"),
    conda:
        "../envs/number.yaml"
    shell:
        "mkdir {output}; cat {input} | number | split -l 1 - {output}/"


rule copy_part:
    input:
        "work/parts/{part}",
    output:
        "work/copied/{part}",
    group:
        "parts"
    shadow:
        "minimal"
    shell:
        "cp {input} litter; mv litter {output}; touch forgotten"


rule measure_part:
    input:
        "work/copied/{part}",
    output:
        "work/measured/{part}",
    group:
        "parts"
    run:
        Path(output[0]).write_text(f"{wildcards.part} {Path(input[0]).read_text()}")


def measured_parts(_):
    folder = checkpoints.split.get().output[0]
    return expand("work/measured/{part}", part=sorted(path.name for path in Path(folder).glob("a?")))


rule gather:
    input:
        measured_parts,
    output:
        "results/parts.txt",
    run:
        shell("cat {input} > {output}; uname -n > places/gather")
