"""Usage: train.py FILE. Fits a forecast to the output of `homeostat models export`, and registers it as orders@candidate."""
import sys

import mlflow
import pandas as pd
from skl2onnx import to_onnx
from sklearn.linear_model import Ridge

rows = pd.read_csv(sys.argv[1])
# An empty outcome is unknown, not zero.
rows = rows.dropna(subset=rows.filter(regex=r'^y\d').columns)
if len(rows) < 60:
    sys.exit(f'{len(rows)} rows have a whole hour of outcomes, and 60 are needed: let the agent run longer')
x, y = (rows.filter(regex=rf'^{letter}\d').to_numpy('float32') for letter in 'xy')
model = Ridge(alpha=float(x.var())).fit(x, y)

with mlflow.start_run():
    mlflow.log_param('rows', len(rows))
    logged = mlflow.onnx.log_model(
        to_onnx(model, x[:1]),
        name='model',
        registered_model_name='orders',
        save_as_external_data=False,
        pip_requirements=['onnxruntime'],
    )
mlflow.MlflowClient().set_registered_model_alias('orders', 'candidate', logged.registered_model_version)
