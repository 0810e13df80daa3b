# The libraries from conda-forge that test_libraries.py uses. deltalake needs Python 3.11.
dependencies:
  - python=3.11
  - httpx
  - pytest
  - cloudpickle
  - fsspec
  - deltalake>=1
  - pandas
  - pyarrow
  - polars
  - dask-core
  - xarray
  - scipy
  - tifffile
  - zarr
