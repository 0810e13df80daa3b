rule download_header:
    output:
        "resources/header.txt",
    shell:
        "echo header > {output}; uname -n > places/download"


rule where:
    output:
        touch("results/where.done"),
    shell:
        "uname -n > places/local"


rule shout:
    input:
        header="resources/header.txt",
        reads="data/{sample}.txt",
        footer=workflow.source_path("../resources/footer.txt"),
    output:
        temp("work/{sample}.upper"),
    log:
        "logs/shout/{sample}.log",
    conda:
        "../envs/shout.yaml"
    shell:
        """
        sleep {config[pause]}
        uname -n > places/shout-{wildcards.sample}
        cat {input} > "$TMPDIR/{wildcards.sample}"
        shout < "$TMPDIR/{wildcards.sample}" > {output} 2> {log}
        echo "$SHOUT_ACTIVATED $SHOUT_VARIABLE" >> {output}
        """


rule reverse:
    input:
        "work/{sample}.upper",
    output:
        protected("results/{sample}.reversed"),
    wrapper:
        f"file:{Path.cwd()}/wrappers/reverse"


rule produce:
    input:
        "results/{sample}.reversed",
    output:
        pipe("work/{sample}.pipe"),
    conda:
        "../envs/shout.yaml"
    shell:
        "shout < {input} > {output}"


rule consume:
    input:
        "work/{sample}.pipe",
    output:
        "results/{sample}.numbered",
    conda:
        "../envs/number.yaml"
    shell:
        "number < {input} > {output}"


rule count:
    input:
        "results/{sample}.numbered",
    output:
        "results/{sample}.count",
    params:
        unit="lines",
    conda:
        "../envs/number.yaml"
    script:
        "../scripts/count.py"


rule allocate:
    output:
        "results/allocated.txt",
    benchmark:
        "benchmarks/allocate.tsv"
    resources:
        mem_mb=1500,
    shell:
        "python -c 'import time; block = b\"x\" * (200 << 20); time.sleep(2); print(len(block))' > {output}"
