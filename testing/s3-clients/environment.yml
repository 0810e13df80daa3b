# The programs from conda-forge that the full tier needs. The tests install them below testing/system-tests/target.
dependencies:
  - awscli=2.36.47
  - boto3=1.43.107
  - garage=2.2.0
  - minio-client=2025.08.13.08.35.41
  - minio-server=2025.01.20.14.49.07
  - python=3.12
