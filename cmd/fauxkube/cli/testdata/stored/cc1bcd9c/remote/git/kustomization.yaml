resources: ['http://127.0.0.1:36317/shop.git//base?ref=883b10e72bb342620c460916c1453804c3e7138d']
