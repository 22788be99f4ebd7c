helmCharts: [{name: web, repo: 'http://127.0.0.1:36317/charts', version: 1.0.0, releaseName: web}]
